import { useDocument } from '@doyen/react';
import { useState, useSyncExternalStore } from 'react';
import { Editor } from './editor.tsx';
import { deleteNote, notesOf } from './notes.ts';
import { useTitles } from './use-titles.ts';

const LABELS = {
  refused: 'Refused by the server',
  'not-uploaded': 'Not uploaded yet',
  'not-downloaded': 'Not downloaded yet',
  connecting: 'Connecting…',
  synced: 'Synced',
};

export function App({ user }: { user: string }) {
  const notes = notesOf(user);
  const { status, statusOf, notUploaded, storageError } = useSyncExternalStore(
    notes.subscribe,
    notes.getSnapshot,
    notes.getServerSnapshot,
  );
  const { titles, entries } = useTitles(user);
  const [selected, select] = useState<string>();
  const note = useDocument(notes, entries.find(([name]) => name === selected)?.[0]);
  const [error, setError] = useState('');

  function create(form: FormData) {
    const name = crypto.randomUUID(); // never the name of a deleted note
    titles?.set(name, String(form.get('title')));
    select(name);
  }

  function remove(name: string) {
    setError('');
    if (titles) deleteNote(user, titles, name).catch(() => setError('Cannot delete the note now.'));
  }

  if (status === 'forgotten') return <a href="/">Log in again</a>;
  return (
    <>
      <p role="status">{notUploaded.length > 0 && 'Some edits are not uploaded yet.'}</p>
      <p role="alert">{storageError ?? error}</p>
      <form action={create}>
        <input name="title" aria-label="Title" placeholder="Title" required />
        <button type="submit" disabled={!titles}>
          Add note
        </button>
      </form>
      <ul>
        {entries.map(([name, title]) => (
          <li key={name}>
            <button type="button" aria-current={name === selected} onClick={() => select(name)}>
              {title}
            </button>
            <small>{LABELS[statusOf(name)]}</small>
            <button type="button" onClick={() => remove(name)}>
              Delete
            </button>
          </li>
        ))}
      </ul>
      {note && <Editor note={note} user={user} />}
    </>
  );
}
