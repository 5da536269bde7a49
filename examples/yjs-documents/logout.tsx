import { DoyenError } from '@doyen/react';
import { useState } from 'react';
import { endSession } from './login.ts';
import { notesOf } from './notes.ts';

const NOT_UPLOADED = 'Some edits could not be uploaded.';

export function Logout({ user }: { user: string }) {
  const [problem, setProblem] = useState('');

  async function logOut(discardEdits: boolean) {
    setProblem('');
    try {
      await notesOf(user).forget({ discardEdits }); // first, because uploads need the session
      await endSession(user);
      location.replace('/');
    } catch (error) {
      const hasEdits = !discardEdits && error instanceof DoyenError && error.code === 'save-failed';
      setProblem(hasEdits ? NOT_UPLOADED : `Cannot log out: ${error}`);
    }
  }

  return (
    <header>
      <p role="alert">{problem}</p>
      {problem === NOT_UPLOADED && (
        <button type="button" onClick={() => logOut(true)}>
          Discard edits and log out
        </button>
      )}
      <button type="button" onClick={() => logOut(false)}>
        Log out
      </button>
    </header>
  );
}
