import { once } from 'node:events';
import { test } from 'vitest';
import { SharedSecret } from '../../../core/src/transport/proof.ts';
import { PrivateRoom } from '../../src/private-room.ts';
import { startEdge } from './edge.ts';

type Edge = Awaited<ReturnType<typeof startEdge>>;

/** Presents a ticket on a raw socket. The `answer` is `greeted`, or the close code. */
async function knock(edge: Edge, fields: object, options?: Parameters<Edge['intrude']>[1]) {
  const ticket = JSON.stringify({ v: 1, cluster: 'list', ...fields });
  const { socket, code } = await edge.intrude([ticket], options);
  const answer = await Promise.race([code, once(socket, 'message').then(() => 'greeted')]);
  return { socket, code, answer };
}

test.concurrent('D4a: a key opens only its own cluster', async (context) => {
  const { expect } = context;
  const edge = await startEdge(context);
  const secret = new SharedSecret('secret');
  const name = `private:${new PrivateRoom(secret, 'list').id}`;
  const key = secret.roomKey('list');
  const answers = [];
  for (const fields of [{ key, cluster: 'other' }, { cluster: key }, { key }])
    answers.push((await knock(edge, { ...fields, token: 'eve', user: 'eve' }, { name })).answer);
  expect(answers).toEqual([4400, 4400, 'greeted']);
});
