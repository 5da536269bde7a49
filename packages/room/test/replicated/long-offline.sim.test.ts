import { afterEach, describe, expect, test, vi } from 'vitest';
import { type ActionContext, replicated } from '../../src/replicated/index.ts';
import { DevicesMode } from '../../src/replicated/protocol/modes/devices.ts';
import { drive, room, simulateMode } from './room.ts';
import {
  heal,
  healTo,
  MiB,
  openApp,
  outcomeOf,
  range,
  readMany,
  split,
  watchRollbacks,
} from './story.ts';
import { Wiretap } from './wiretap.ts';

afterEach(() => void vi.restoreAllMocks());

/** n5 makes 10,000 calls alone, and one in the middle that the stronger history will reject. */
async function workAlone(pageCount: number) {
  // Repeated for every call, this would not fit into the backlog.
  const meta = { avatar: 'x'.repeat(500) };
  const nodes = range(5).map((at) => ({ id: `n${at + 1}`, meta }));
  const sim = simulateMode('devices', { nodes, latencyMs: [10, 30] });
  const seen = { previewRuns: 0, previews: [] as number[], rollbacks: [] as unknown[] };
  const initialValue = { count: 0, isSold: false };
  const actions = {
    idle: () => undefined,
    step(draft: typeof initialValue, { at }: { at: number; shape: string }, call: ActionContext) {
      if (call.isPreview) seen.previewRuns += 1;
      if (at === draft.count) draft.count += 1;
    },
    buy(draft: typeof initialValue) {
      if (draft.isSold) throw new Error('sold');
      draft.isSold = true;
    },
  };
  const app = (id: string) =>
    replicated(sim.node(id), 'app', initialValue, { actions, user: id.repeat(64) });
  const reload = () => {
    const page = app(sim.restart('n5').id);
    page.addEventListener('rollback', ({ calls, isTruncated }) => {
      seen.rollbacks.push({ names: calls.map(({ name }) => name), isTruncated });
    });
    return drive(sim, page.ready());
  };
  await drive(sim, Promise.all(sim.ids.map((id) => app(id).ready())));
  await split(sim, ['n5']);
  await drive(sim, app('n1').actions.buy());
  await drive(sim, Promise.all(range(2600).map(() => app('n1').actions.idle())));
  for (let start = 0; start < 10_000; start += 500) {
    if (start % (10_000 / pageCount) === 0) await reload();
    const { step, buy } = app('n5').actions;
    if (start === 5000) await drive(sim, buy());
    const shape = 'x'.repeat(36);
    await drive(sim, Promise.all(range(500).map((at) => step({ at: start + at, shape }))));
  }
  const expectAllReplayed = () => {
    for (const id of sim.ids) expect([app(id).value.count, app(id).pending]).toEqual([10_000, 0]);
    expect(seen.rollbacks).toEqual([{ names: ['buy'], isTruncated: false }]);
  };
  return { sim, app, seen, reload, expectAllReplayed };
}

describe('10,000 calls that one device made alone', () => {
  test('R13a, R22a: are replayed, and stay in a preview that does not run them', async () => {
    const { sim, app, seen, expectAllReplayed } = await workAlone(1);
    const page = app('n5');
    page.addEventListener('change', () => seen.previews.push(page.preview.count));
    await heal(sim);
    expectAllReplayed();
    expect(new Set(seen.previews)).toEqual(new Set([10_000]));
    expect(seen.previewRuns).toBe(0);
  });

  test('R13a: survive reloads before and during the replay', async () => {
    const { sim, app, reload, expectAllReplayed } = await workAlone(4);
    sim.net.heal();
    for (const count of [3000, 8000, 10_000]) {
      await reload();
      await sim.runUntil(() => app('n1').value.count >= count);
    }
    await sim.run(1000);
    expectAllReplayed();
  });

  test('R13a: survive another outage during the replay', async () => {
    const { sim, app, expectAllReplayed } = await workAlone(1);
    sim.net.heal();
    await sim.runUntil(() => app('n1').value.count >= 7500);
    await split(sim, ['n5']);
    await drive(sim, Promise.all(range(700).map(() => app('n1').actions.idle())));
    await heal(sim);
    expectAllReplayed();
  });
});

test('R13a: a newcomer to a busy room fetches 2,048 calls, even after long work alone', async () => {
  const { sim, list } = await room('devices', { nodes: 1 });
  await readMany(sim, 'n1', 4096);
  await readMany(sim, sim.add('n2').id, 1);
  await readMany(sim, 'n2', 64);
  const wire = new Wiretap(sim);
  await drive(sim, list(sim.add('n3').id).ready());
  await sim.run(10_000);
  expect(wire.ofType('chunk', 'n3').flatMap(({ message }) => message.chunk.calls)).toHaveLength(
    2048,
  );
});

test('R13a: a replay on a large state takes short steps if the clock is frozen', async () => {
  const sim = simulateMode('devices');
  const app = await openApp(
    sim,
    { text: 'x'.repeat(MiB / 2), count: 0 },
    {
      idle: () => undefined,
      step: (draft) => void draft.count++,
    },
  );
  await split(sim, ['n3']);
  await drive(
    sim,
    Promise.all(range(100).flatMap(() => [app('n1').actions.idle(), app('n3').actions.step()])),
  );
  const [counts, wire] = [new Set<number>(), new Wiretap(sim)];
  app('n1').addEventListener('change', () => counts.add(app('n1').value.count));
  await heal(sim);
  expect([...counts].filter(Boolean)).toEqual([25, 50, 75, 100]);
  expect(wire.ofType('replay')).toHaveLength(1);
});

describe('a log that must keep its calls', () => {
  const large = { padding: 'x'.repeat(MiB - 20) };
  const keepFrom = (fromChunk: number) =>
    vi.spyOn(DevicesMode.prototype, 'logRetention').mockReturnValue({ fromChunk });

  test('R13b: drops earlier chunks, then refuses calls, which leaves no gap', async () => {
    const { sim, list, add } = await room('devices', { nodes: 5 });
    const rollbacks = watchRollbacks(sim);
    await readMany(sim, 'n1', 2, large);
    await sim.run(3000);
    await split(sim, ['n4', 'n5']);
    await readMany(sim, 'n1', 10);
    const retention = keepFrom(3);
    await add('n5', 'before');
    await readMany(sim, 'n5', 3, large);
    for (const id of ['n4', 'n5'])
      expect(await outcomeOf(add(id, large.padding))).toBe('too-large');
    await add('n5', 'after');
    expect(list('n5').value).toEqual(['before', 'after']);
    retention.mockRestore();
    await healTo(sim, ['before', 'after']);
    expect(rollbacks).toEqual({});
  });

  test('R13b: leaves a replay that does not fit in its backlog until there is room', async () => {
    const { sim, list, add } = await room('devices');
    const rollbacks = watchRollbacks(sim);
    await split(sim, ['n3']);
    const retention = keepFrom(0);
    await readMany(sim, 'n1', 3, large);
    await readMany(sim, 'n3', 1, large);
    await add('n3', 'kept');
    await heal(sim);
    expect([list('n3').value, list('n3').preview, list('n3').pending]).toEqual([[], ['kept'], 2]);
    const wire = new Wiretap(sim);
    expect(await outcomeOf(add('n3', 'refused'))).toBe('too-large');
    await sim.run(10_000);
    expect(wire.packets).toEqual([]);
    retention.mockRestore();
    await drive(sim, sim.node('n1').leadership.transfer('n2'));
    await healTo(sim, ['kept']);
    expect(rollbacks).toEqual({});
  });
});
