// A device saves a copy of every board that it opens, and keeps it until the app deletes it.
import type { RoomJoinOptions } from '@doyen/react/room';
import { forgetAll, joinRoom } from '@doyen/room';
import type { Point, Positions } from '../../react-flow/model.ts';
import { definition } from '../definition.ts';

/** Doyen cannot list a device's copies, so each one gets a key in localStorage. */
const PREFIX = 'saved-board/';
const keyOf = (user: string, id: string) => `${PREFIX}${user}/${id}`;
const storedKeys = () => Object.keys(localStorage).filter((key) => key.startsWith(PREFIX));
/**
 * The rooms that this page has opened. An open room saves itself again after another tab has
 * deleted its copy and its key, so each tab must also forget its own rooms.
 */
const opened = new Map<string, { forget(): Promise<void> }>();

function join(user: string, options: RoomJoinOptions) {
  const server = `${location.origin.replace('http', 'ws')}/rooms`;
  const presence = { name: user, cursor: null as Point | null, drag: {} as Positions };
  return joinRoom({ ...options, ...definition, server, user, presence });
}

export async function openBoard(user: string, options: RoomJoinOptions) {
  const key = keyOf(user, options.cluster);
  localStorage.setItem(key, '');
  const room = await join(user, options);
  opened.set(key, room);
  room.node.addEventListener('statechange', ({ error }) => {
    if (error?.code === 'removed') forgetBoard(user, options.cluster).catch(console.error);
  });
  return room;
}

export function savedBoards() {
  return [...new Set([...storedKeys(), ...opened.keys()])].map((key) => {
    const [, user = '', id = ''] = key.split('/');
    return { user, id };
  });
}

export async function forgetBoard(user: string, id: string): Promise<void> {
  const key = keyOf(user, id);
  try {
    // `forget()` is a method of the room, so join it first. If the device has a copy, joining
    // succeeds even though the server denies access.
    const signal = AbortSignal.timeout(15_000);
    const room = opened.get(key) ?? (await join(user, { cluster: id, signal }));
    await room.forget();
  } catch (error) {
    // These codes mean that the device has no copy, so there is nothing to delete.
    if (!['access-denied', 'removed'].includes(Object(error).code)) throw error;
  }
  opened.delete(key);
  localStorage.removeItem(key);
}

const logouts = new BroadcastChannel('logout');
logouts.onmessage = () => location.replace('/');

/** Leaves the rooms in every tab, by unloading their pages, and deletes all copies. */
export async function afterLogout(): Promise<void> {
  logouts.postMessage(null);
  await forgetAll();
  for (const key of storedKeys()) localStorage.removeItem(key);
  location.replace('/'); // with assign(), the Back button would restore the page
}
