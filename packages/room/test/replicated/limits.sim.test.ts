import { REPLICATION_CHANNEL } from '@doyen/core/internal';
import { expect, onTestFinished, test, vi } from 'vitest';
import { type ActionContext, replicated } from '../../src/replicated/index.ts';
import { ReplicaDriver } from '../../src/replicated/runtime/driver.ts';
import { drive, listOn, MODES, room, simulateMode } from './room.ts';
import { codesOf, MiB, openApp, outcomeOf, range } from './story.ts';
import { Wiretap } from './wiretap.ts';

test('a node has at most 256 states', () => {
  const node = simulateMode('devices').node('n1');
  const open = (at: number) => replicated(node, `state ${at}`, {}, { actions: {} });
  const [first] = range(256).map(open);
  expect(() => open(256)).toThrow(RangeError);
  expect(open(0)).toBe(first);
});

test.each(MODES)('R9: a value and its timers can take 4 MiB, and no more (%s)', async (mode) => {
  const sim = simulateMode(mode);
  const app = await openApp(sim, [''], {
    resize: (draft, bytes: number) => void draft.fill('x'.repeat(bytes - '[""]'.length)),
    schedule: (_, __, call: ActionContext) => call.after(1, 'resize', 4),
  });
  const { resize, schedule } = app('n2').actions;
  const calls = [resize(4 * MiB), resize(4 * MiB + 1), schedule()].map(outcomeOf);
  expect(await drive(sim, Promise.all(calls))).toEqual([undefined, 'too-large', 'too-large']);
  await drive(sim, app(sim.add('n4').id).ready());
  expect(JSON.stringify(app('n4').value).length).toBe(4 * MiB);
});

test('R8, R9: inputs and results can take 1 MiB, and are dropped once seen', async () => {
  const sim = simulateMode('devices', { nodes: 2 });
  const app = await openApp(sim, {}, { echo: (_, text: string) => text });
  const { echo } = app('n2').actions;
  const text = 'x'.repeat(MiB - 2);
  expect(await outcomeOf(echo(`é${text.slice(1)}`))).toBe('too-large');
  const results = await drive(sim, Promise.all(range(6).map(() => echo(text))));
  expect(results.every((result) => result === text)).toBe(true);
  for (const small of ['a', 'b']) await drive(sim, echo(small));
  const wire = new Wiretap(sim);
  await drive(sim, app(sim.add('n3').id).ready());
  expect(JSON.stringify(wire.updatesTo('n3')).length).toBeLessThan(5000);
});

test('R9: 100 levels of nesting survive the network and the journal', async () => {
  const nest = (depth: number) => range(depth).reduce<unknown>((inner) => [inner], 0);
  const sim = simulateMode('quorum');
  const app = await openApp(sim, [] as unknown[], {
    push: (draft, item: unknown) => draft.push(item),
    echo(_, item: unknown, call: ActionContext) {
      call.after(1e9, 'push', item);
      return item;
    },
  });
  const { push, echo } = app('n2').actions;
  const calls = [push(nest(99)), echo(nest(100)), push(nest(100)), echo(nest(101))].map(outcomeOf);
  const outcomes = [1, nest(100), 'invalid-value', 'invalid-value'];
  expect(await drive(sim, Promise.all(calls))).toEqual(outcomes);
  for (const id of sim.ids) app(sim.restart(id).id);
  await drive(sim, app(sim.add('n4').id).ready());
  expect(app('n4').value).toEqual([nest(99)]);
  expect(sim.ids.flatMap((id) => codesOf(sim, id, 'violation'))).toEqual([]);
});

test('R9: a state has at most 10,000 timers', async () => {
  const sim = simulateMode('devices', { nodes: 1 });
  const app = await openApp(
    sim,
    {},
    {
      schedule(_, count: number, call: ActionContext) {
        for (const at of range(count)) call.after(60_000 + at, 'schedule', 0);
      },
    },
  );
  await drive(sim, app('n1').actions.schedule(10_000));
  expect(await drive(sim, outcomeOf(app('n1').actions.schedule(1)))).toBe('too-large');
});

test.each([
  { pending: 10_000, bytes: 1, inFlight: 256 },
  { pending: 31, bytes: MiB / 2, inFlight: 2 },
])('$pending calls of $bytes bytes can be pending, with $inFlight in flight', async (story) => {
  const { sim, list, add } = await room('devices');
  const wire = new Wiretap(sim);
  wire.drop = () => true;
  const [{ actions }, item] = [list('n2'), 'x'.repeat(story.bytes)];
  const call = () => outcomeOf(actions.add(item, { timeoutMs: 100 }));
  const calls = Promise.all(range(story.pending).map(call));
  expect(await call()).toBe('busy');
  expect(new Set(await drive(sim, calls))).toEqual(new Set(['timeout']));
  const whole = wire.ofType('calls').map(({ message }) => message.calls.length);
  const totals = new Set(wire.packets.flatMap(({ text }) => /"total":(\d+)/.exec(text)?.[1] ?? []));
  const inParts = [...totals].map((total) => Math.floor(Number(total) / story.bytes));
  expect([...whole, ...inParts]).toEqual([story.inFlight]);
  wire.drop = null;
  expect(await add('n2', item)).toBe(1);
});

test('R8: a caller whose outcome 4 MiB of others push out is rejected, and never runs twice', async () => {
  const sim = simulateMode('tabs', { nodes: 1 });
  const app = await openApp(sim, [] as string[], {
    run(log, bytes: number, call: ActionContext) {
      log.push(call.from.id);
      return 'x'.repeat(bytes);
    },
  });
  const ids = ['n2', 'n3', 'n4', 'n5', 'n6'];
  for (const id of ids) await drive(sim, app(sim.add(id).id).ready());
  const wire = new Wiretap(sim);
  wire.drop = ({ from }) => from === 'n1';
  const calls: Promise<unknown>[] = [];
  for (const id of ids) {
    calls.push(
      outcomeOf(
        app(id)
          .actions.run(900_000)
          .then(() => 'done'),
      ),
    );
    await sim.run(3000);
  }
  wire.drop = null;
  const outcomes = await drive(sim, Promise.all(calls));
  expect(outcomes).toEqual(['interrupted', 'done', 'done', 'done', 'done']);
  await drive(sim, app('n2').actions.run(0));
  expect(app('n2').value).toEqual([...ids, 'n2']);
});

test.each([
  [383, 1],
  [384, 'interrupted'],
])(
  'R8: the caller table holds the unseen outcomes of 384 callers (%i others)',
  async (others, outcome) => {
    const { sim, list } = await room('devices');
    const wire = new Wiretap(sim);
    wire.drop = ({ to }) => to === 'n3';
    const call = outcomeOf(list('n3').actions.add('once'));
    await sim.run(200);
    // Starting this many nodes would be slow, so the leader is handed their calls directly.
    const [node, leader] = [sim.node('n1'), list('n1')];
    const hello = { type: 'hello', profile: { revision: 1, version: 0, device: 'v', user: 'v' } };
    const packets = [hello, wire.ofType('calls')[0]?.message].map((message) =>
      new TextEncoder().encode(JSON.stringify(['list', message])),
    );
    const visitors = range(others).map((at) => ({ id: `v${at}`, instance: `v${at}` }));
    const value = [...node.members, ...visitors];
    const members = vi
      .spyOn(ReplicaDriver.prototype, 'members', 'get')
      .mockReturnValue(value as never);
    onTestFinished(() => members.mockRestore());
    for (const from of visitors)
      for (const data of packets)
        node.features.onEvent({
          type: 'message',
          channel: REPLICATION_CHANNEL,
          from,
          data,
        } as never);
    await sim.runUntil(() => leader.value.length > others);
    members.mockRestore();
    await sim.run(3000);
    wire.drop = null;
    expect(await drive(sim, call)).toBe(outcome);
    expect(leader.value).toHaveLength(others + 1);
  },
);

test.each([
  [1023, 0],
  [1024, 3000],
])(
  'R11: after %i more departures, recovery waits %i ms for a member that left',
  async (count, ms) => {
    const { sim } = await room('devices', { nodes: 2 });
    const node = sim.node('n1');
    sim.leave('n2');
    await sim.runUntil(() => node.members.length === 1);
    for (const instance of range(count).map(String))
      node.features.onEvent({ type: 'memberleave', member: { instance }, reason: 'left' } as never);
    const startedAt = sim.now;
    await drive(sim, listOn(sim, 'n1').actions.add('a'));
    expect(sim.now - startedAt).toBeCloseTo(ms, -3);
  },
);
