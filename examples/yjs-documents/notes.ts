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
  await notesOf(user).keepOffline(versions);
  await Promise.all(deleted.map((name: string) => drop(user, titles, name)));
}

export async function deleteNote(user: string, titles: Y.Map<string>, name: string) {
  await request(user, 'DELETE', `/api/notes/${encodeURIComponent(name)}`);
  await drop(user, titles, name);
}

/** The server lists every deleted note each time. */
const dropped = new Set<string>();

async function drop(user: string, titles: Y.Map<string>, name: string) {
  titles.delete(name);
  if (dropped.has(`${user}/${name}`)) return;
  await notesOf(user).remove(name);
  dropped.add(`${user}/${name}`);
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
