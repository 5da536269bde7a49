// How much work a visitor can cause on a room's server, and what the limits leave to honest pages.

import { SERVER_ID } from '@doyen/core/internal';
import { describe, expect, test, vi } from 'vitest';
import { driverOf } from '../../../../test-support/simulated-links.ts';
import { asMessage, decode, encode } from '../../../core/src/engines/mesh/machine/wire/message.ts';
import {
  type MemberRecord,
  WEIGHTLESS,
} from '../../../core/src/engines/mesh/machine/wire/record.ts';
import { EMPTY_CALLER_TABLE } from '../../src/replicated/protocol/callers.ts';
import { EMPTY_LOG } from '../../src/replicated/protocol/log.ts';
import { headerOf, type Snapshot } from '../../src/replicated/protocol/snapshot.ts';
import { encodeFrame } from '../../src/replicated/transfer/frames.ts';
import { costlyCall, packedCall, partsOf } from '../fuzz/transfers.ts';
import { meterJson } from './json-meter.ts';
import { namedRoom, usedRoom } from './named-room.ts';
import { drive } from './room.ts';
import { codesOf, range } from './story.ts';
import { Wiretap } from './wiretap.ts';

const MiB = 1024 * 1024;
/** Four of these fill a state. */
const largeItem = (at: number) => String(at).padEnd(MiB - 100, 'x');

function violationsOf(node: EventTarget): string[] {
  const details: string[] = [];
  node.addEventListener('violation', (event) => details.push(Object(event).detail));
  return details;
}

describe('what a visitor sends', () => {
  test.each([
    ['a packed transfer', () => packedCall('list', { kind: 'calls', id: 1, bytes: MiB })],
    ['a large packet', () => [costlyCall('list', MiB)]],
    ['large calls', () => partsOf('list', { kind: 'calls', id: 1 }, costlyCall('list', 2.1 * MiB))],
    ['a large step', () => partsOf('list', { kind: 'accept', id: 1 }, costlyCall('list', MiB))],
    [
      'a large copy',
      () => partsOf('list', { kind: 'fetched', id: 1 }, costlyCall('list', 7 * MiB)),
    ],
  ])('D33: %s is reported without being parsed', async (_, createPackets) => {
    const { sim, server, ada } = await usedRoom();
    const violations = violationsOf(server.node);
    const tap = new Wiretap(sim);
    const meter = meterJson();
    for (const packet of createPackets()) tap.inject('bob', SERVER_ID, packet);
    await sim.run(1000);
    expect(meter.longestParsed).toBeLessThan(64 * 1024);
    expect(violations[0]).toMatch(/too large|packed/);
    await ada.add('after');
    expect(server.value).toEqual(['ada: first', 'ada: after']);
  });

  test('D33: a used room does not parse a copy', async () => {
    const { sim } = await usedRoom();
    const tap = new Wiretap(sim);
    const meter = meterJson();
    for (const part of partsOf('list', { kind: 'fetched', id: 1 }, costlyCall('list', MiB)))
      tap.inject('bob', SERVER_ID, part);
    await sim.run(1000);
    expect(meter.longestParsed).toBeLessThan(64 * 1024);
  });

  test.each(['online', 'offline'])(
    'D33: the largest calls of a page that is %s all run',
    async (where) => {
      const { sim, server, bob } = await usedRoom();
      const violations = violationsOf(server.node);
      if (where === 'offline') sim.net.partition([['bob']]);
      // The first two share a window, and the third would be packed if it went to another page.
      await bob.add('x'.repeat(MiB - 500), 'x'.repeat(MiB - 2), 'x'.repeat(MiB - 2));
      sim.net.heal();
      await sim.run(20_000);
      expect([server.value.length, violations, bob.undone]).toEqual([4, [], []]);
    },
  );

  test('M24d: invented members cost the server a bounded number of messages', async () => {
    const { sim, server, ada, open } = await usedRoom();
    const driver = driverOf(server.node);
    const receive = vi.spyOn(driver.machine, 'receive');
    await sim.run(2000);
    const peer = receive.mock.calls.find(([key]) => key.startsWith('bob'))?.[0] as string;
    const drain = vi.spyOn(driver.machine, 'drain');
    const invent = (id: string): MemberRecord => ({
      ...{ id, instance: id, birth: 9, incarnation: 1, startedAt: 0, status: 'alive', meta: '' },
      ...{ candidate: false, hidden: false, claimed: 0, reason: 'elected', succeeds: 0 },
      ...{ yielded: 0, hasJob: false, failedTurns: 0, ...WEIGHTLESS },
    });
    // The pages would only slow the test down by probing all of them too.
    for (const id of ['ada', 'bob', 'cat']) {
      const { machine } = driverOf(sim.node(id));
      const deliver = machine.receive.bind(machine);
      machine.receive = (from, bytes) => {
        if (decode(bytes).type !== 'records') deliver(from, bytes);
      };
    }
    for (const batch of range(4)) {
      const records = range(250).map((at) => invent(`${batch}-${at}`));
      // Register the invented members, or the simulator's checks would report them as a bug.
      for (const node of records) sim.observe({ type: 'started', node });
      driver.input((machine) => machine.receive(peer, encode(asMessage(...records))));
    }
    expect(server.node.members).toHaveLength(257);
    await open('dan').add('entered');
    await sim.run(10_000);
    expect(Math.max(...drain.mock.results.map(({ value }) => value.length))).toBeLessThan(5000);
    expect(ada.value).toEqual(['ada: first', 'dan: entered']);
  });
});

describe('what a visitor asks for', () => {
  async function fullRoom() {
    const world = await usedRoom();
    await world.ada.add(...range(4).map(largeItem));
    // After a reload, no message to Bob can refer to the inputs that he has been sent.
    world.open('bob');
    const tap = new Wiretap(world.sim);
    await world.sim.run(10_000);
    return { ...world, tap, ballot: tap.ofType('prepare', 'bob').at(-1)?.message.ballot };
  }

  test('R33a: a chunk is encoded once while it is on its way, whatever the visitor acknowledges', async () => {
    const { sim, tap, ballot } = await fullRoom();
    tap.drop = ({ to, message }) => to === 'bob' && Object(message).kind === 'chunk';
    const meter = meterJson();
    for (const _ of range(20)) {
      tap.inject('bob', SERVER_ID, { type: 'fetch-chunk', ballot, number: 4 });
      await sim.run(50);
      const { kind, id, total } = Object(tap.packets.findLast(tap.drop)?.message);
      const ack = { type: 'part-ack', kind, id, round: 0, received: total } as const;
      tap.inject('bob', SERVER_ID, encodeFrame('list', ack));
    }
    expect(Math.round(meter.written / MiB)).toBe(1);
  });

  test('R33a: newcomers to a full room are served in turn, within bounded memory', async () => {
    const { sim, open, server } = await fullRoom();
    const pages = range(20).map((at) => open(`new${at}`));
    const tap = new Wiretap(sim);
    const meter = meterJson();
    const { platform } = server.node.engine;
    const nextTask = platform.nextTask.bind(platform);
    let mostPerTask = 0;
    platform.nextTask = (task) =>
      nextTask(() => {
        const before = meter.written;
        task();
        mostPerTask = Math.max(mostPerTask, meter.written - before);
      });
    tap.drop = ({ message }) => Object(message).type === 'part';
    await sim.run(3000);
    expect(Math.round(mostPerTask / MiB)).toBe(4);
    expect(meter.written).toBeLessThan(65 * MiB);
    tap.drop = null;
    await drive(sim, Promise.all(pages.map((page) => page.ready())));
    expect(pages.map(({ value }) => value.length)).toEqual(range(20).map(() => 5));
  });
});

describe('an unused room', () => {
  test('D23: adopts the largest value, although its log and a large result come on top', async () => {
    const { sim, open } = namedRoom();
    const earlier = open('ada', { hasServer: false });
    await earlier.add(...range(4).map(largeItem));
    await drive(sim, earlier.actions.read({ bytes: MiB - 2, padding: largeItem(0) }));
    const [server, ada] = [open(SERVER_ID), open('ada')];
    const violations = violationsOf(server.node);
    await sim.run(20_000);
    const bob = open('bob');
    await bob.add('after');
    await sim.run(20_000);
    expect([server, ada, bob].map(({ value }) => value.length)).toEqual([5, 5, 5]);
    expect([ada.undone, violations, codesOf(sim, SERVER_ID, 'fault')]).toEqual([[], [], []]);
    await drive(sim, open(SERVER_ID).ready());
    await ada.add('last');
    expect([ada.value.length, ada.undone, bob.undone]).toEqual([6, [], []]);
  });

  test('D23a: a copy that is too large is reported on both sides, and its calls are replayed', async () => {
    const { sim, open } = namedRoom();
    const tabs = ['ada', 'ada/2', 'ada/3', 'ada/4'].map((id) => open(id, { hasServer: false }));
    await sim.run(3000);
    await tabs[0]?.add(...range(3).map(largeItem), 'x'.repeat(MiB / 2));
    // A result stays in the state for as long as its caller does not acknowledge it.
    const tap = new Wiretap(sim);
    tap.drop = ({ from, to, message }) => {
      if (message.type === 'accepted') tap.inject(from, to, { ...message, settledId: 0 });
      return message.type === 'accepted';
    };
    for (const tab of tabs) await drive(sim, tab.actions.read({ bytes: MiB - 100 }));
    await sim.run(1000);
    for (const id of sim.running) sim.crash(id);
    const [server, ada] = [open(SERVER_ID), open('ada')];
    const later = new Wiretap(sim);
    await sim.run(30_000);
    for (const id of [SERVER_ID, 'ada'])
      expect(codesOf(sim, id, 'fault')).toContain('copy-too-large');
    expect(later.ofType('fetch')).toEqual([]);
    expect([server.value.length, ada.status, ada.undone]).toEqual([4, 'connected', []]);
  });

  const COPY: Snapshot = {
    ...{ ballot: '1/a', fork: '1/a', step: 9, index: 9, stake: 9, version: 0, time: 0 },
    ...{ voters: [{ a: 'a' }], provisional: null, timers: [], log: EMPTY_LOG },
    ...{ ...EMPTY_CALLER_TABLE, value: ['forged'] },
  };
  const record = { id: 1, index: 1, time: 0, outcomes: [] };
  const timer = { id: '', name: '', dueAt: 2 ** 50, from: { id: '', instance: '', user: '' } };
  const chunks = Object.fromEntries(range(3000).map((at) => [-at, { callers: [], calls: [] }]));

  test.each([
    ['nothing', {}],
    ['deltas', {}],
    ['callers', { callers: range(400).map((at) => ({ ...record, instance: `${at}` })) }],
    ['retired', { retired: range(100).map(() => ({ index: 1, time: 0, callers: [] })) }],
    ['timers', { timers: range(10_001).map(() => timer) }],
    ['chunks', { log: { ...EMPTY_LOG, chunks } }],
    ['number', { log: { ...EMPTY_LOG, chunks: { '0.000': { callers: [], calls: [] } } } }],
    ['bytes in its value', { value: range(5).map(largeItem) }],
  ])('D23b: checks a forged copy for: %s', async (excess, fields) => {
    const { sim, open } = namedRoom();
    const server = open(SERVER_ID);
    const violations = violationsOf(server.node);
    await sim.run(1000);
    open('bob');
    const delta = { base: { ballot: COPY.ballot, step: COPY.step }, patch: {} };
    const deltas = excess === 'deltas' ? range(3000).map(() => delta) : [];
    const update = { snapshot: { ...COPY, ...fields }, deltas };
    const tap = new Wiretap(sim);
    tap.drop = ({ from, to, message }) => {
      if (message.type === 'promise') tap.inject(from, to, { ...message, header: headerOf(COPY) });
      else if (message.type === 'fetched') {
        const bytes = new TextEncoder().encode(JSON.stringify(['list', { ...message, update }]));
        for (const part of partsOf('list', { kind: 'fetched', id: 1 }, bytes))
          tap.inject(from, to, part);
      } else return false;
      return true;
    };
    await sim.run(3000);
    if (excess === 'nothing') expect([server.value, violations]).toEqual([['forged'], []]);
    else expect([server.value, violations]).toEqual([[], [expect.stringContaining(excess)]]);
  });
});
