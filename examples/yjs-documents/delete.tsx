import { useState } from 'react';
import type * as Y from 'yjs';
import { Confirm } from './confirm.tsx';
import { deleteNote } from './notes.ts';

export function Delete({
  user,
  titles,
  name,
}: {
  user: string;
  titles: Y.Map<string>;
  name: string;
}) {
  const [step, setStep] = useState<'closed' | 'asking' | 'waiting' | 'failed'>('closed');
  const title = titles.get(name);

  function remove() {
    setStep('waiting');
    deleteNote(user, titles, name).catch(() => setStep('failed'));
  }

  return (
    <>
      <button type="button" aria-label={`Delete ${title}`} onClick={() => setStep('asking')}>
        {step === 'waiting' ? 'Deleting…' : 'Delete'}
      </button>
      {(step === 'asking' || step === 'failed') && (
        <Confirm action="Delete" onConfirm={remove} onCancel={() => setStep('closed')}>
          <p>Delete “{title}” on all your devices?</p>
          <p role="alert">{step === 'failed' && 'Cannot delete the note now.'}</p>
        </Confirm>
      )}
    </>
  );
}
