import { sharedDocuments } from '@doyen/yjs';
import { HocuspocusProvider, HocuspocusProviderWebsocket } from '@hocuspocus/provider';
import * as Y from 'yjs';
import { getToken } from './login.ts';

export const notesOf = sharedDocuments('notes', ({ user, signal }) => {
  // This runs in one of the user's tabs.
  const id = encodeURIComponent(user);
  const url = `${location.origin.replace('http', 'ws')}/sync?user=${id}`;
  const websocketProvider = new HocuspocusProviderWebsocket({ url });
  signal.onabort = () => websocketProvider.destroy();

  return (name, document) =>
    new HocuspocusProvider({
      websocketProvider,
      name: `${id}/${name}`, // on the server, each user has their own names
      document,
      token: getToken,
      sessionAwareness: true,
    });
});

export function createNote(user: string, titles: Y.Map<string>, title: string) {
  const name = crypto.randomUUID(); // never the name of a deleted note
  const { doc } = notesOf(user).open(name);
  doc.getMap('meta').set('createdAt', Date.now()); // without content, nothing would be stored
  doc.destroy();
  titles.set(name, title);
  return name;
}

/** Downloads the notes that have changed, and drops those that were deleted on any device. */
export async function refresh(user: string, titles: Y.Map<string>) {
  const { versions, deleted } = await (await request(user, 'GET', '/api/notes')).json();
  for (const name of deleted) titles.delete(name);
  // A note that the server does not know may be newer than its last backup, and be on this device.
  const unknown = Object.fromEntries([...titles.keys()].map((name) => [name, 0]));
  await notesOf(user).keepOffline({ ...unknown, ...versions });
  await drop(user, deleted);
}

/** Deletes the copies of these notes, unless they have edits that the user may want to keep. */
async function drop(user: string, names: string[]) {
  const notes = notesOf(user);
  if (names.every((name) => notes.getSnapshot().statusOf(name) === 'not-downloaded')) return;

  const copies = await notes.listCopies();
  for (const name of names.filter((each) => copies.has(each))) {
    const { status, notUploaded } = notes.getSnapshot();
    if (status === 'ready' && !notUploaded.includes(name)) await notes.remove(name);
  }
}

export async function deleteNote(user: string, titles: Y.Map<string>, name: string) {
  await request(user, 'DELETE', '/api/notes', { name });
  titles.delete(name);
  await notesOf(user).remove(name);
}

export async function discardEdits(user: string, titles: Y.Map<string>, name: string) {
  await notesOf(user).remove(name);
  refresh(user, titles).catch(console.warn); // downloads it again, if the user may still read it
}

/** Copies a note to a new name, and rejects unless that is stored. */
export async function copyNote(user: string, from: string, to: string) {
  const notes = notesOf(user);
  const original = await notes.read(from);
  if (!original) throw new Error('The note has no copy.');

  const content = Y.encodeStateAsUpdate(original);
  const { doc } = notes.open(to);
  Y.applyUpdate(doc, content);
  doc.destroy();

  const copy = await notes.read(to);
  const isStored = copy && Y.snapshotContainsUpdate(Y.snapshot(copy), content);
  if (!isStored) throw new Error('The new note could not be stored.');
}

export async function request(user: string, method: string, path: string, query = {}) {
  const response = await fetch(`${path}?${new URLSearchParams({ ...query, user })}`, {
    method,
    headers: { authorization: `Bearer ${await getToken()}` },
    cache: 'no-store',
    signal: AbortSignal.timeout(10_000),
  });
  if (!response.ok) throw new Error(`The server answered with ${response.status}.`);
  return response;
}
