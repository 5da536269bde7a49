import { join, MemoryNetwork, memory } from '@doyen/core';
import { describe, expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { WebsocketProvider } from 'y-websocket';
import * as Y from 'yjs';
import { type DoyenProvider, doyenProvider } from '../src/index.ts';
import { type RealServer, serve, until } from './real-server.ts';

describe.each([
  ['its own awareness', false],
  ['the same awareness', true],
])('beside a WebsocketProvider with %s', (_name, sharesAwareness) => {
  test('Y22: edits of a member without a socket reach the server, and a later visitor', async () => {
    const server = await startServer();
    const network = new MemoryNetwork();
    const [ann, bob] = await Promise.all([enter(network, 'ann'), enter(network, 'bob')]);
    const socket = addSocket(ann, server, { sharesAwareness });
    bob.doc.getText('text').insert(0, 'from bob');
    await until(() => server.text() === 'from bob');
    socket.destroy();
    await Promise.all([ann.node.leave(), bob.node.leave()]);
    await until(() => server.open === 0);

    const [cy, di] = await Promise.all([enter(network, 'cy'), enter(network, 'di')]);
    addSocket(cy, server, { sharesAwareness });
    await until(() => textOf(cy) === 'from bob' && textOf(di) === 'from bob');
  });

  test('Y22: everyone has each cursor once, and neither cursors nor edits are echoed forever', async () => {
    const server = await startServer();
    const network = new MemoryNetwork();
    const members = await Promise.all(NAMES.map((name) => enter(network, name)));
    const sockets = members.slice(1).map((one) => addSocket(one, server, { sharesAwareness }));
    await Promise.all(members.map((member) => member.whenSynced()));
    await until(() => sockets.every(({ synced }) => synced));
    let events = 0;
    const count = (): number => ++events;
    for (const { awareness, doc } of members) {
      awareness.on('update', count);
      doc.on('update', count);
    }

    // Each round waits for the server, which gives an echo of the previous one time to come back.
    for (let round = 1; round <= ROUNDS; round += 1) {
      for (const { awareness, doc } of members) {
        awareness.setLocalStateField('cursor', round);
        doc.getText('text').insert(0, 'x');
      }
      const text = 'x'.repeat(round * NAMES.length);
      const cursors = NAMES.map((name) => `${name} ${round}`).join();
      await until(() => server.text() === text);
      await until(() => members.every((one) => textOf(one) === text && cursorsOf(one) === cursors));
    }
    // Each member sees each member's cursor and edit once per round.
    expect(events).toBeLessThanOrEqual(2 * ROUNDS * NAMES.length ** 2);
  });
});

test('Y22: disconnect() keeps the cursors that came from the server', async () => {
  const server = await startServer();
  const [ann, bob] = await Promise.all([
    enter(new MemoryNetwork(), 'ann'),
    enter(new MemoryNetwork(), 'bob'),
  ]);
  for (const one of [ann, bob]) addSocket(one, server, { sharesAwareness: true });
  await until(() => cursorsOf(ann) === 'ann 0,bob 0');
  ann.disconnect();
  expect(cursorsOf(ann)).toBe('ann 0,bob 0');
});

async function startServer(): Promise<RealServer> {
  const server = await serve();
  onTestFinished(() => server.close());
  return server;
}

async function enter(network: MemoryNetwork, name: string): Promise<DoyenProvider> {
  const node = await join({ cluster: 'board', transport: memory({ network }), joinGraceMs: 200 });
  const provider = doyenProvider(new Y.Doc(), { node, room: 'notes' });
  provider.awareness.setLocalState({ name, cursor: 0 });
  onTestFinished(async () => {
    provider.doc.destroy();
    await node.leave();
  });
  return provider;
}

function addSocket(
  { doc, awareness }: DoyenProvider,
  { url }: RealServer,
  { sharesAwareness }: { readonly sharesAwareness: boolean },
): WebsocketProvider {
  const provider = new WebsocketProvider(url, 'room', doc, {
    WebSocketPolyfill: WebSocket as never,
    // Its BroadcastChannel would carry edits within this process, and hide a broken route.
    disableBc: true,
    ...(sharesAwareness && { awareness }),
  });
  onTestFinished(() => provider.destroy());
  return provider;
}

function textOf({ doc }: DoyenProvider): string {
  return doc.getText('text').toString();
}

function cursorsOf({ awareness }: DoyenProvider): string {
  const states = [...awareness.getStates().values()];
  return String(states.map(({ name, cursor }) => `${name} ${cursor}`).sort());
}

const NAMES = ['ann', 'bob', 'cy'];
const ROUNDS = 10;
