import { useState, useSyncExternalStore } from 'react';
import { Delete } from './delete.tsx';
import { Note } from './note.tsx';
import { createNote, notesOf } from './notes.ts';
import { Refusals } from './refusals.tsx';
import { Search } from './search.tsx';
import { useTitles } from './use-titles.ts';

const LABELS = {
  refused: 'Refused by the server',
  'not-uploaded': 'Not uploaded yet',
  'not-downloaded': 'Not downloaded yet',
  connecting: 'Connecting…',
  synced: 'Synced',
};

export function App({ user }: { user: string }) {
  const { subscribe, getSnapshot, getServerSnapshot } = notesOf(user);
  const snapshot = useSyncExternalStore(subscribe, getSnapshot, getServerSnapshot);
  const { status, statusOf, notUploaded, storageError } = snapshot;
  const { titles, entries } = useTitles(user);
  const [selected, select] = useState('');

  function create(form: FormData) {
    if (titles) select(createNote(user, titles, String(form.get('title')).trim() || 'Untitled'));
  }

  if (status === 'forgotten') return null;
  return (
    <>
      <p role="status">{notUploaded.length > 0 && 'Some edits are not uploaded yet.'}</p>
      <p role="alert">{storageError}</p>
      {titles && <Refusals user={user} titles={titles} snapshot={snapshot} onKeep={select} />}
      <form action={create}>
        <input name="title" aria-label="Title" placeholder="Title" required />
        <button type="submit" disabled={!titles}>
          Add note
        </button>
      </form>
      {titles && (
        <Search key={user} user={user} entries={entries}>
          {([name, title]) => (
            <li key={name}>
              <button type="button" aria-current={name === selected} onClick={() => select(name)}>
                {title}
              </button>
              <small>{LABELS[statusOf(name)]}</small>
              <Delete user={user} titles={titles} name={name} />
            </li>
          )}
        </Search>
      )}
      {titles?.has(selected) && <Note user={user} name={selected} />}
    </>
  );
}
