import { sharedDocuments } from '@doyen/yjs';
import { HocuspocusProvider, HocuspocusProviderWebsocket } from '@hocuspocus/provider';
import type * as Y from 'yjs';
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

/** Downloads the notes that have changed, and drops those that were deleted on any device. */
export async function refresh(user: string, titles: Y.Map<string>) {
  const { versions, deleted } = await (await request(user, 'GET', '/api/notes')).json();
  for (const name of deleted) titles.delete(name);
  // A note that the server does not know may be newer than its last backup, and be on this device.
  const unknown = Object.fromEntries([...titles.keys()].map((name) => [name, 0]));
  await notesOf(user).keepOffline({ ...unknown, ...versions });
  for (const name of deleted) await drop(user, name);
}

export async function deleteNote(user: string, titles: Y.Map<string>, name: string) {
  await request(user, 'DELETE', `/api/notes/${encodeURIComponent(name)}`);
  titles.delete(name);
  await notesOf(user).remove(name);
}

/** The server lists every deleted note each time, so this remembers which ones are gone here. */
async function drop(user: string, name: string) {
  const key = `dropped-note/${encodeURIComponent(user)}/${name}`;
  const hasNewEdits = notesOf(user).getSnapshot().notUploaded.includes(name);
  if (localStorage.getItem(key) && !hasNewEdits) return;
  await notesOf(user).remove(name);
  localStorage.setItem(key, 'yes');
}

async function request(user: string, method: string, path: string) {
  const response = await fetch(`${path}?user=${encodeURIComponent(user)}`, {
    method,
    headers: { authorization: `Bearer ${await getToken()}` },
    cache: 'no-store',
    signal: AbortSignal.timeout(10_000),
  });
  if (!response.ok) throw new Error(`The server answered with ${response.status}.`);
  return response;
}
