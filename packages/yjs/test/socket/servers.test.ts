// Servers that differ from the reference one, and networks that fail without a sign.
import { Hocuspocus } from '@hocuspocus/server';
import * as decoding from 'lib0/decoding';
import * as encoding from 'lib0/encoding';
import { describe, expect, it } from 'vitest';
import * as sync from 'y-protocols/sync';
import type { WebsocketProvider } from 'y-websocket';
import * as Y from 'yjs';
import { type ServerEnd, serveHocuspocus } from './network.ts';
import { cursorsOf, type Editor, SimulatedOffice, textOf } from './simulated-office.ts';

function documentWith(text: string): Y.Doc {
  const doc = new Y.Doc();
  doc.getText('text').insert(0, text);
  return doc;
}

function copyOf(original: Y.Doc): Y.Doc {
  const doc = new Y.Doc();
  Y.applyUpdate(doc, Y.encodeStateAsUpdate(original));
  return doc;
}

const isRequest = (frame: Uint8Array) => frame[0] === 0 && frame[1] === 0;

/** Applies a sync message, and returns the answer if it has one. */
function answer(doc: Y.Doc, frame: Uint8Array): Uint8Array | undefined {
  if (frame[0] !== 0) return undefined;
  const reply = encoding.encode((encoder) => {
    encoding.writeVarUint(encoder, 0);
    sync.readSyncMessage(decoding.createDecoder(frame.subarray(1)), encoder, doc, null);
  });
  return reply.length > 1 ? reply : undefined;
}

/** Records the text that an editor has when it first reports `synced`. */
function watchSynced(editor: Editor): string[] {
  const texts: string[] = [];
  (editor.provider as WebsocketProvider).once('sync', () => texts.push(textOf(editor)));
  return texts;
}

it('Y33: edits reach the other tabs on a server that does not echo', async () => {
  const office = new SimulatedOffice();
  const doc = new Y.Doc();
  office.serve = (end) =>
    end.on('message', (frame) => {
      const reply = answer(doc, frame);
      if (reply) end.send(reply);
    });
  const [ann, bob] = await office.openAll('ann', 'bob');
  ann.write('a');
  await office.sim.run(100);
  bob.write('b');
  await office.sim.run(100);
  expect([textOf(ann), textOf(bob), textOf({ doc })]).toEqual(['ab', 'ab', 'ab']);
});

it('Y32: a second tab syncs with a server that sends its state once, unasked', async () => {
  const office = new SimulatedOffice();
  office.serve = (end) =>
    end.send(
      encoding.encode((encoder) => {
        encoding.writeVarUint(encoder, 0);
        sync.writeSyncStep2(encoder, doc);
      }),
    );
  const doc = documentWith('saved');
  expect((await office.openAll('ann', 'bob')).map(textOf)).toEqual(['saved', 'saved']);
});

describe('a server that answers late', () => {
  async function start() {
    const office = new SimulatedOffice();
    const doc = documentWith('saved');
    const requests = new Map<ServerEnd, Uint8Array[]>();
    office.serve = (end) => {
      requests.set(end, []);
      end.on('message', (frame) => {
        if (!isRequest(frame)) return;
        // Each answer takes longer than the one after it.
        const delayMs = 3000 / (requests.get(end)?.push(frame) ?? 1);
        setTimeout(() => end.send(answer(doc, frame) as Uint8Array), delayMs);
      });
    };
    const ann = office.open('ann', { doc: copyOf(doc) });
    await office.sim.runUntil(() => ann.provider.synced);
    return { office, doc, requests };
  }

  it('Y33: gets one request for all new tabs, and an empty one is synced only with the text', async () => {
    const { office, doc, requests } = await start();
    office.open('cat', { doc: copyOf(doc) });
    const texts = watchSynced(office.open('bob'));
    await office.sim.run(2000);
    expect([...requests.values()].at(-1)).toHaveLength(1);
    await office.sim.run(3000);
    expect(texts).toEqual(['saved']);
    // The tab that was already synced follows after the answer, and asks once.
    expect([...requests.values()].map(({ length }) => length)).toEqual([1, 2]);
  });

  it('Y33: does not make a tab synced that was too busy to ask', async () => {
    const { office } = await start();
    const { sim, network } = office;
    const texts = watchSynced(office.open('bob'));
    await sim.runUntil(() => network.ends.length === 2);
    sim.pause('bob');
    await sim.run(4000);
    sim.resume('bob');
    await sim.run(5000);
    expect(texts).toEqual(['saved']);
  });
});

it('Y31a: a provider reports nothing when tabs arrive and leaders go', async () => {
  const office = new SimulatedOffice();
  const [, bob] = await office.openAll('ann', 'bob');
  const events: string[] = [];
  for (const type of ['status', 'sync', 'connection-close', 'connection-error'] as const)
    (bob.provider as WebsocketProvider).on(type, () => events.push(type));
  await office.openAll('cat');
  office.crash('ann');
  (await office.document()).getText('text').insert(0, 'missed');
  await office.sim.run(3000);
  expect([events, textOf(bob)]).toEqual([[], 'missed']);
});

it('Y36: a cursor survives a move although its provider does not echo awareness updates', async () => {
  const office = new SimulatedOffice();
  const [, bob, outsider] = await office.openAll('ann', 'bob', '');
  bob.awareness.off('update', (bob.provider as WebsocketProvider)._awarenessUpdateHandler);
  office.crash('ann');
  await office.sim.run(3000);
  expect(cursorsOf(outsider)).toContain('bob');
});

it('Y31a: a socket that has moved asks for the changes that an update had skipped', async () => {
  const office = new SimulatedOffice();
  const [, bob] = await office.openAll('ann', 'bob');
  const doc = new Y.Doc();
  const updates: Uint8Array[] = [];
  doc.on('update', (update) => updates.push(update));
  for (const [index, letter] of [...'abc'].entries()) doc.getText('text').insert(index, letter);
  const withGap = encoding.encode((encoder) => {
    encoding.writeVarUint(encoder, 0);
    sync.writeUpdate(encoder, Y.mergeUpdates(updates.filter((_, index) => index !== 1)));
  });
  office.network.open[0]?.send(withGap);
  await office.sim.run(100);
  office.crash('ann');
  Y.applyUpdate(await office.document(), Y.encodeStateAsUpdate(doc));
  await office.sim.run(3000);
  expect(textOf(bob)).toBe('abc');
});

it('Y33: resyncInterval recovers from a server that drops the first request', async () => {
  const office = new SimulatedOffice();
  const doc = documentWith('saved');
  office.serve = (end) =>
    setTimeout(
      () => end.on('message', (frame) => isRequest(frame) && end.send(answer(doc, frame) ?? '')),
      500,
    );
  office.open('ann', { doc: copyOf(doc), resyncInterval: 2000 });
  await office.sim.run(300);
  // Only the tab that lacks nothing asks again.
  const bob = office.open('bob');
  const texts = watchSynced(bob);
  await office.sim.run(1000);
  expect(bob.provider.synced).toBe(false);
  await office.sim.run(3000);
  expect(texts).toEqual(['saved']);
});

it('Y35: a refused failover is a dropped connection, and only the next attempt gets the code', async () => {
  const office = new SimulatedOffice();
  const [, bob] = await office.openAll('ann', 'bob');
  office.serve = (end) => end.close(4401);
  office.crash('ann');
  await office.sim.run(5000);
  expect(bob.closeCodes).toEqual([1006, 4401]);
});

it('Y32: open tabs keep their connection if a newcomer cannot get one', async () => {
  const office = new SimulatedOffice();
  const [ann] = await office.openAll('ann');
  office.network.state = 'down';
  const bob = office.open('bob');
  await office.sim.run(3000);
  ann.write('a');
  await office.sim.run(100);
  expect([ann.statuses, bob.statuses, new Set(bob.closeCodes)]).toEqual([
    ['connected'],
    [],
    new Set([1006]),
  ]);
  expect(textOf({ doc: await office.document() })).toBe('a');
});

it('Y34: a Hocuspocus latecomer leaves a dead connection within seconds, and takes the others along', async () => {
  const office = new SimulatedOffice({ protocol: 'hocuspocus' });
  const [ann] = await office.openAll('ann');
  for (const end of office.network.ends) {
    end.removeAllListeners('message');
    end.send = () => undefined;
  }
  ann.write('a');
  const bob = office.open('bob', { room: 'other' });
  await office.sim.run(5000);
  expect([bob.provider.synced, textOf({ doc: await office.document() })]).toEqual([true, 'a']);
});

it.each(['y-websocket', 'hocuspocus'] as const)(
  'Y35: %s providers notice a silent connection although they keep typing, and get a new one',
  async (protocol) => {
    const office = new SimulatedOffice({ protocol });
    const { sim, network } = office;
    const rooms = protocol === 'hocuspocus' ? ['ann', 'bob'] : ['doc', 'doc'];
    const editors = ['ann', 'bob'].map((tab, at) =>
      office.open(tab, { room: rooms[at] as string }),
    );
    await sim.run(3000);
    for (const end of network.ends) {
      end.removeAllListeners('message');
      end.send = () => undefined;
    }
    for (let second = 0; second < 45; second++) {
      for (const editor of editors) editor.write('x');
      await sim.run(1000);
    }
    // The first provider that times out gets a new connection, and the other sockets move to it.
    expect(editors.flatMap(({ statuses }) => statuses)).toContain('disconnected');
    for (const editor of editors)
      expect(textOf({ doc: await office.document(editor.room) })).toBe(textOf(editor));
  },
);

it('Y31: text and custom frames are passed on, and wait for a failover', async () => {
  const office = new SimulatedOffice();
  const { sim, network } = office;
  const received: unknown[] = [];
  const { serve } = office;
  office.serve = (end) => {
    serve(end);
    const [handle] = end.listeners('message');
    end.removeAllListeners('message').on('message', (frame) => {
      if (typeof frame === 'string') end.send(`re: ${frame}`);
      else if (frame[0] === 100) received.push(frame[1]);
      else handle?.(frame);
    });
  };
  const [, bob] = await office.openAll('ann', 'bob');
  const socket = (bob.provider as WebsocketProvider).ws as WebSocket;
  const { onmessage } = socket;
  socket.onmessage = (event) =>
    typeof event.data === 'string' ? received.push(event.data) : onmessage?.call(socket, event);
  office.crash('ann');
  await sim.runUntil(() => sim.node('bob').leadership.isSelf);
  expect(network.open).toEqual([]);
  socket.send(Uint8Array.of(100, 7));
  socket.send('hello');
  await sim.run(1000);
  expect(received).toEqual([7, 're: hello']);
});

it('Y34: a new tab keeps no Hocuspocus server from exiting', async () => {
  const office = new SimulatedOffice({ protocol: 'hocuspocus' });
  const beforeUnloadDocument = () => office.sim.sleep(1500);
  const server = new Hocuspocus({ quiet: true, flushDelay: false, beforeUnloadDocument });
  office.serve = (end) => serveHocuspocus(server, end);
  await office.openAll('ann');

  office.network.state = 'down';
  let hasExited = false;
  void server.destroy().then(() => (hasExited = true));
  await office.sim.run(100);
  office.open('bob', { room: 'other' });
  await office.sim.runUntil(() => hasExited, { withinMs: 3000 });
});
