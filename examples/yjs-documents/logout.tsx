import { DoyenError } from '@doyen/react';
import { useEffect, useState, useSyncExternalStore } from 'react';
import { Confirm } from './confirm.tsx';
import { endSession } from './login.ts';
import { notesOf } from './notes.ts';

export function Logout({ user }: { user: string }) {
  const [step, setStep] = useState<'idle' | 'waiting' | 'asking' | 'failed'>('idle');
  const { subscribe, getSnapshot, getServerSnapshot } = notesOf(user);
  const { status } = useSyncExternalStore(subscribe, getSnapshot, getServerSnapshot);

  async function logOut(discardEdits: boolean) {
    setStep('waiting');
    try {
      await notesOf(user).forget({ discardEdits }); // first, because uploads need the session
      await endSession(user);
      location.replace('/');
    } catch (error) {
      const hasEdits = !discardEdits && error instanceof DoyenError && error.code === 'save-failed';
      setStep(hasEdits ? 'asking' : 'failed');
    }
  }

  // The question ends when the last edit has been uploaded after all.
  useEffect(() => {
    if (step !== 'asking') return;
    let hadEdits = false;
    return notesOf(user).subscribe(({ notUploaded }) => {
      if (hadEdits && notUploaded.length === 0) setStep('idle');
      hadEdits = notUploaded.length > 0;
    });
  }, [user, step]);

  if (status === 'forgotten' && step === 'idle') return <a href="/">Log in again</a>;
  return (
    <header>
      <p role="status">{step === 'waiting' ? 'Logging out…' : `${user}’s notes`}</p>
      <p role="alert">
        {step === 'failed' && 'You are still logged in. Go online, and try again.'}
      </p>
      <button type="button" onClick={() => step !== 'waiting' && logOut(false)}>
        Log out
      </button>
      {step === 'asking' && (
        <Confirm
          action="Discard edits and log out"
          onConfirm={() => logOut(true)}
          onCancel={() => setStep('idle')}
        >
          Some edits could not be uploaded.
        </Confirm>
      )}
    </header>
  );
}
