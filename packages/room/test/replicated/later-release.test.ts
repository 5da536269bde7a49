// A member of a later release adds types and fields to its messages, and works beside this one.
import { REPLICATION_CHANNEL, SERVER_ID } from '@doyen/core/internal';
import type { SimNode } from '@doyen/core/testing';
import { describe, expect, test } from 'vitest';
import { parsePacket } from '../../src/replicated/protocol/schema.ts';
import { partsOf } from '../fuzz/transfers.ts';
import { namedRoom } from './named-room.ts';
import { noise } from './noise.ts';
import { drive, listOn, MODES, room, simulateMode } from './room.ts';
import { codesOf, range } from './story.ts';
import { Wiretap } from './wiretap.ts';

const utf8 = (text: string) => new TextEncoder().encode(text);
const NEW_FIELD = { addedLater: { nested: [1] } };
/** These hold the application's data, or edit stored data, so a later release cannot add to them. */
const OPAQUE = ['value', 'input', 'result', 'error', 'meta', 'patch', 'voters'];

/** Adds a field to every object of a message. `chunks` maps numbers to objects. */
function grow(part: unknown, name = ''): unknown {
  if (typeof part !== 'object' || part === null || OPAQUE.includes(name)) return part;
  if (Array.isArray(part)) return part.map((item) => grow(item));
  const fields = Object.entries(part).map(([key, child]) => [key, grow(child, key)]);
  return { ...Object.fromEntries(fields), ...(name !== 'chunks' && NEW_FIELD) };
}

/** Makes a node grow each packet or frame, and send one of an unknown type before it. */
function upgrade({ engine }: SimNode): void {
  const send = engine.send.bind(engine);
  engine.send = (outgoing) => {
    const bytes = outgoing.data as Uint8Array;
    if (outgoing.channel !== REPLICATION_CHANNEL || bytes.length === 0) return send(outgoing);

    const end = bytes.includes(10) ? bytes.indexOf(10) : bytes.length;
    const [state, message] = JSON.parse(new TextDecoder().decode(bytes.subarray(0, end)));
    const sendAs = (content: unknown) => {
      const head = utf8(JSON.stringify([state, content, NEW_FIELD]));
      return send({
        ...outgoing,
        data: new Uint8Array(Buffer.concat([head, bytes.subarray(end)])),
      });
    };
    sendAs({ ...message, type: 'addedLater' });
    return sendAs(grow(message));
  };
}

describe.each(MODES)('%s', (mode) => {
  test('R18a: a later release follows, leads and serves a newcomer', async () => {
    const sim = simulateMode(mode, { started: (node) => void (node.id === 'n1' && upgrade(node)) });
    const list = (id: string) => listOn(sim, id);
    await drive(sim, Promise.all(sim.ids.map((id) => list(id).ready())));
    const added: string[] = [];
    const add = (id: string, item = `${added.length}`) => {
      added.push(item);
      return drive(sim, list(id).actions.add(item));
    };

    for (const leader of ['n2', 'n1']) {
      const current = sim.node('n1').leadership.current?.id as string;
      if (current !== leader) await drive(sim, sim.node(current).leadership.transfer(leader));
      for (const id of sim.ids) await add(id);
      await add('n1', noise(100_000, added.length));
    }
    await drive(sim, list('n1').actions.addLater({ item: 'timer', ms: 600_000 }));
    for (const _ of range(70)) await add('n1');
    await add(sim.add('n4').id);
    await sim.run(2000);
    expect(sim.ids.flatMap((id) => codesOf(sim, id, 'violation'))).toEqual([]);

    // A journal with an unknown field would be refused now (R41).
    for (const id of ['n2', 'n3']) await add(sim.restart(id).id);
    await sim.run(2000);
    expect(sim.ids.map((id) => list(id).value)).toEqual(sim.ids.map(() => added));
    expect(sim.ids.flatMap((id) => codesOf(sim, id, 'fault'))).toEqual([]);
  });
});

test.each([SERVER_ID, 'bob'])('R18a: what %s adds never reaches storage', async (later) => {
  const { sim, open, stored } = namedRoom();
  const start = (id: string) => {
    const state = open(id);
    if (id === later) upgrade(state.node);
    return state;
  };
  start(SERVER_ID);
  const [ada, bob] = [start('ada'), start('bob')];
  await ada.add('first');
  await drive(sim, bob.actions.addIn(600_000));
  sim.net.partition([['bob']]);
  await bob.add('offline');
  sim.net.heal();
  await sim.run(15_000);
  const cat = start('cat');
  await cat.add('last');
  await sim.run(15_000);

  expect(sim.ids.flatMap((id) => codesOf(sim, id, 'violation'))).toEqual([]);
  for (const id of sim.ids) {
    expect(stored(id)).toContain('offline');
    expect(stored(id)).not.toContain('addedLater');
  }
  const server = start(SERVER_ID);
  await drive(sim, server.ready());
  expect(server.value).toEqual(['ada: first', 'bob: offline', 'cat: last']);
});

test('R18a: every message loses exactly what was added to it', async () => {
  const { sim, list, add, leader, followers } = await room('devices');
  await drive(sim, list(leader).actions.addLater({ item: 'timer', ms: 600_000 }));
  for (const item of range(70)) await add(leader, `${item}`);
  sim.add('n4');
  const wire = new Wiretap(sim);
  await drive(sim, list('n4').actions.read({ padding: '', ...NEW_FIELD }));
  await drive(sim, sim.node(leader).leadership.transfer(followers[0]));
  await sim.run(2000);

  expect(wire.ofType('chunk')).not.toEqual([]);
  for (const { message, text } of wire.packets) {
    expect(JSON.stringify(parsePacket(JSON.stringify(['list', grow(message)])))).toBe(text);
  }
});

test('R18a: a transfer may hold an unknown type or field, and neither is a violation', async () => {
  const { sim, leader, followers } = await room('devices', { nodes: 2 });
  const wire = new Wiretap(sim);
  const addedLater = 'x'.repeat(40_000);
  for (const [at, type] of ['addedLater', 'untrusted'].entries()) {
    const data = utf8(JSON.stringify(['list', { type, ballot: '0/', addedLater }]));
    for (const part of partsOf('list', { kind: 'calls', id: at + 1 }, data)) {
      wire.inject(followers[0], leader, part);
    }
  }
  await sim.run(1000);
  expect(codesOf(sim, leader, 'violation')).toEqual([]);
  expect(wire.packets.filter(({ text }) => text.includes('"received":400'))).toHaveLength(2);
});

test.each([
  ['a bad known field', ['list', { type: 'nack', ballot: 5, ...NEW_FIELD }]],
  ['a missing field', ['list', { type: 'hello', profile: { revision: 1, ...NEW_FIELD } }]],
  ['a type that is not a string', ['list', { type: 7 }]],
  ['an unknown type without a state', [null, { type: 'addedLater' }]],
  ['deep nesting', ['list', { type: 'absent', deep: range(200).reduce<unknown>((a) => [a], 0) }]],
])('R18a: skipping does not excuse %s', (_, packet) => {
  expect(() => parsePacket(JSON.stringify(packet))).toThrow();
});
