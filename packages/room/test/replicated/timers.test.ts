import { describe, expect, test } from 'vitest';
import { DISK_MS } from '../../../core/src/testing/simulator/sim-store.ts';
import type { ActionContext } from '../../src/replicated/index.ts';
import { drive, listOn, MODES, room, simulateMode } from './room.ts';
import { codesOf, openApp, outcomeOf } from './story.ts';

const HOUR = 3_600_000;

describe.each(MODES)('%s', (mode) => {
  test.each([
    ['leave', HOUR],
    ['crash', -HOUR],
    ['pause', HOUR],
  ] as const)('R10: a timer fires once and on time (%s, skew of %i ms)', async (fault, jumpMs) => {
    const skewMs = mode === 'tabs' ? 0 : jumpMs;
    const nodes = [1, 2, 3].map((at) => ({ id: `n${at}`, clock: { jumpMs: at * skewMs } }));
    const { sim, list, leader, followers } = await room(mode, { nodes });
    const replica = list(followers[0]);
    const [startedAt, clockAtStart] = [sim.now, replica.now];
    await drive(sim, replica.actions.addLater({ item: 'due', ms: 20_000 }));
    await sim.run(3000);
    sim[fault](leader);
    await sim.runUntil(() => replica.value.length > 0);
    expect(sim.now - startedAt).toBeGreaterThanOrEqual(20_000);
    expect(sim.now - startedAt).toBeLessThan(20_300);
    expect(Math.abs(replica.now - clockAtStart - (sim.now - startedAt))).toBeLessThan(100);
    if (fault === 'pause') sim.resume(leader);
    await sim.run(5000);
    for (const id of sim.running) expect(list(id).value).toEqual(['due']);
  });

  test('R10: the clock starts at the wall clock and never goes backward', async () => {
    const sim = simulateMode(mode);
    const app = await openApp(sim, {}, { now: (_, __, call: ActionContext) => call.now });
    const before = await drive(sim, app('n2').actions.now());
    expect(before).toBeCloseTo(sim.node('n1').engine.platform.wallNow(), -3);
    for (const id of sim.ids) sim.clock(id, { jumpMs: -HOUR });
    sim.leave('n1');
    expect(await drive(sim, app('n2').actions.now())).toBeGreaterThanOrEqual(before);
  });

  test('R10: cancel() removes all timers of an action, or those with an equal input', async () => {
    const sim = simulateMode(mode);
    const app = await openApp(sim, [] as unknown[], {
      start(_log, _: undefined, call: ActionContext) {
        for (const seat of [1, 2]) call.after(1000, 'ring', { seat });
        for (const seat of [3, 4]) call.after(1000, 'knock', { seat });
      },
      stop(_log, fails: boolean, call: ActionContext) {
        call.cancel('ring', { seat: fails ? 2 : 1 });
        call.cancel(fails ? 'unknown' : 'knock');
      },
      ring: (log, input: unknown) => log.push(input),
      knock: (log, input: unknown) => log.push(input),
    });
    const { start, stop } = app('n2').actions;
    const outcomes = await drive(
      sim,
      Promise.all([start(), stop(true), stop(false)].map(outcomeOf)),
    );
    expect(outcomes).toEqual([undefined, 'not-found', undefined]);
    await sim.run(2000);
    expect(app('n1').value).toEqual([{ seat: 2 }]);
  });

  test('R10: a timer is on time when every wall clock is set back', async () => {
    const { sim, list, leader } = await room(mode);
    const replica = list(leader);
    await drive(sim, replica.actions.addLater({ item: 'due', ms: 20_000 }));
    for (const id of sim.ids) sim.clock(id, { jumpMs: -HOUR });
    expect(await sim.runUntil(() => replica.value.length > 0)).toBeCloseTo(20_000, -3);
  });

  test('an outbox performs each effect at least once across a failover', async () => {
    const { sim, leader, followers } = await room(mode);
    const app = await openApp(sim, [] as string[], {
      request: (outbox, id: string) => void outbox.push(id),
      complete(outbox, id: string) {
        if (outbox.includes(id)) outbox.splice(outbox.indexOf(id), 1);
      },
    });
    const performed: string[] = [];
    for (const node of sim.ids) {
      void sim.node(node).leadership.lead(async ({ signal }) => {
        while (!signal.aborted) {
          const [id] = app(node).value;
          if (id) performed.push(id);
          await sim.sleep(200, { node });
          if (id) await app(node).actions.complete(id);
        }
      });
    }
    const outbox = app(followers[0]);
    for (const id of ['a', 'b', 'c']) void outbox.actions.request(id);
    await sim.runUntil(() => performed.includes('b'));
    await sim.run(100);
    sim.crash(leader);
    await sim.runUntil(() => outbox.value.length === 0);
    expect(performed).toEqual(['a', 'b', 'b', 'c']);
  });
});

test.each([
  ['tabs', ['due']],
  ['devices', ['due']],
  ['quorum', []],
] as const)(
  'R10: only quorum() does not count the time for which all were down (%s)',
  async (mode, early) => {
    const { sim, list } = await room(mode);
    await drive(sim, list('n1').actions.addLater({ item: 'due', ms: 30_000 }));
    for (const id of sim.ids) sim.crash(id);
    await sim.run(HOUR);
    for (const id of sim.ids) list(sim.restart(id).id);
    await sim.run(15_000);
    expect(list('n1').value).toEqual(early);
    await sim.run(30_000);
    expect(list('n1').value).toEqual(['due']);
  },
);

test.each([
  ['a successor', 'n2'],
  ['a bystander', 'n3'],
  ['the coordinator', 'n1'],
])('R10: a clock jump on %s does not make timers fire early', async (_, id) => {
  const { sim, list } = await room('devices');
  await drive(sim, list('n1').actions.addLater({ item: 'due', ms: 60_000 }));
  sim.clock(id, { jumpMs: HOUR });
  await sim.run(5000);
  sim.crash('n1');
  await sim.run(15_000);
  expect(list('n2').value).toEqual([]);
  await sim.run(41_000);
  expect(list('n2').value).toEqual(['due']);
});

test('R10: a successor whose clock has jumped forward is corrected by the next step', async () => {
  const { sim, list, add } = await room('devices', { nodes: 2 });
  const guest = list('n2');
  await drive(sim, guest.actions.addLater({ item: 'due', ms: 20_000 }));
  const startedAt = sim.now;
  sim.clock('n2', { jumpMs: HOUR });
  await sim.run(5000);
  await add('n1', 'step');
  sim.leave('n1');
  await sim.runUntil(() => guest.value.includes('due'));
  expect(sim.now - startedAt).toBeCloseTo(20_000, -3);
});

test('R10: a timer is on time if an idle device reloads after its clock was set back', async () => {
  const sim = simulateMode('devices', { nodes: 0 });
  const open = (id: string) => listOn(sim, sim.add(id, { device: 'laptop' }).id);
  await drive(sim, open('old').actions.addLater({ item: 'due', ms: 60_000 }));
  const startedAt = sim.now;
  await sim.run(15_000);
  sim.clock('old', { jumpMs: -HOUR });
  await sim.run(5000);
  sim.crash('old');
  const list = open('new');
  sim.clock('new', { jumpMs: -HOUR });
  await sim.runUntil(() => list.value.includes('due'), { withinMs: 120_000 });
  expect(sim.now - startedAt).toBeCloseTo(60_000, -3);
});

test('R10: timers run in order for their caller, and one that throws is reported once', async () => {
  const nodes = ['n1', { id: 'n2', meta: { name: 'Ada' } }];
  const sim = simulateMode('devices', { nodes });
  const app = await openApp(sim, [] as unknown[], {
    start(_log, _: undefined, { after, from, isTimer }: ActionContext) {
      after(2 ** 50, 'note', 'never');
      for (const label of ['second', 'bad', 'third']) after(2000, 'note', label);
      after(1000, 'note', 'first');
      return { from, isTimer };
    },
    note(log, label: string, { from, isTimer }: ActionContext) {
      log.push({ label, from, isTimer });
      if (label === 'bad') throw new Error('bug');
    },
  });
  const from = {
    id: 'n2',
    instance: sim.node('n2').instance,
    user: app('n2').user,
    meta: { name: 'Ada' },
  };
  expect(await drive(sim, app('n2').actions.start())).toEqual({ from, isTimer: false });
  sim.leave('n2');
  await sim.run(10_000);
  const labels = ['first', 'second', 'third'];
  expect(app('n1').value).toEqual(labels.map((label) => ({ label, from, isTimer: true })));
  expect(codesOf(sim, 'n1', 'fault')).toEqual(['timer-failed']);
});

test('R10: a timer that keeps rescheduling itself does not starve calls', async () => {
  const sim = simulateMode('devices', { nodes: 1 });
  const app = await openApp(
    sim,
    { ticks: 0 },
    {
      tick(draft, _: undefined, call: ActionContext) {
        call.after(0, 'tick');
        return ++draft.ticks;
      },
    },
  );
  await drive(sim, app('n1').actions.tick());
  await sim.run(50);
  // The call waits for the write that is under way, and then for its own.
  const withinMs = 10 + 2 * DISK_MS[1];
  expect(await drive(sim, app('n1').actions.tick(), withinMs)).toBeGreaterThan(10);
});

test('B3: a timer is on time while the leader is hidden, and no message wakes it', async () => {
  const { sim, list, leader } = await room('devices', { nodes: 1 });
  sim.hide(leader);
  sim.throttle(leader, 60_000, { hasTimerWorker: true });
  await drive(sim, list(leader).actions.addLater({ item: 'due', ms: 2000 }));
  expect(await sim.runUntil(() => list(leader).value.length > 0)).toBeLessThan(2100);
});
