// The backend is one more member of a room. This would work from any process that has the secret.
import { createHmac, timingSafeEqual } from 'node:crypto';
import { joinRoom } from '@doyen/room';
import { BACKEND, definition, type Listing } from '../definition.ts';
import { SECRET } from './config.ts';

const sign = (text: string) => createHmac('sha256', SECRET).update(text).digest();
const serviceToken = sign('service token').toString('hex');

/** Compares digests, because `timingSafeEqual()` needs equal lengths. */
export const isServiceToken = (token: string) => timingSafeEqual(sign(token), sign(serviceToken));

export async function createBoard(server: string, { id, owner, title }: Listing) {
  const room = await join(server, id);
  try {
    await room.actions.create({ owner, title }, { final: true });
  } finally {
    await room.leave();
  }
}

export async function addCard(server: string, id: string, title: string) {
  const room = await join(server, id);
  try {
    const bottom = Math.max(0, ...Object.values(room.value.cards).map((card) => card.position.y));
    await room.actions.add({ title, position: { x: 130, y: bottom + 90 } }, { final: true });
  } finally {
    await room.leave();
  }
}

function join(server: string, cluster: string) {
  const access = { server, user: BACKEND, token: () => serviceToken };
  const signal = AbortSignal.timeout(15_000);
  return joinRoom({ ...definition, ...access, cluster, persist: false, signal });
}
