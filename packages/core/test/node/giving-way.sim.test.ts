// When older code runs. failing-deploy.sim.test.ts has the cases in which it must not.
import { describe, expect, it } from 'vitest';
import { RESOURCES, SETUPS, start } from './versioned-cluster.ts';

const MINUTE = 60_000;
/**
 * In ten minutes: one that is forgiven, and three that count. A tab can get each of those twice, if
 * it answers before it has learned that its turn has failed.
 */
const MAX_LOST_TURNS = 7;
const MAX_IDLE_MS = 35_000;
const TABS = ['a job among tabs', 'a resource'] as const;

describe.each(SETUPS)('%s whose newest code cannot hold it', (setup) => {
  it.each([
    { awakeMs: 5000, napMs: 20_000 },
    { awakeMs: 20_000, napMs: 10_000 },
    { awakeMs: 70_000, napMs: MINUTE },
  ])('J9d: gives way if it naps for $napMs ms after $awakeMs', async ({ awakeMs, napMs }) => {
    const { sim, pause, idleSince, from } = await start(setup);
    while (sim.now < from + 10 * MINUTE) {
      pause('n3', napMs);
      await sim.run(napMs + awakeMs);
    }
    expect(idleSince(from).totalMs).toBeLessThan(MAX_IDLE_MS);
  });

  it('J9d: gives way if it blocks, and tries again less and less often', async () => {
    const { sim, bugs, starts, idleSince, from } = await start(setup);
    bugs.set('n3', 'blocks');
    await sim.run(10 * MINUTE);
    expect(starts.filter((id) => id === 'n3').length).toBeLessThanOrEqual(MAX_LOST_TURNS);
    expect(idleSince(from).totalMs).toBeLessThan(MAX_IDLE_MS);
  });

  it('J9d: goes to the next version down, and not to the oldest', async () => {
    const { sim, bugs, starts } = await start(setup, [1, 2, 3]);
    const earlier = starts.length;
    bugs.set('n3', 'blocks');
    await sim.run(3 * MINUTE);
    expect(new Set(starts.slice(earlier))).toEqual(new Set(['n3', 'n2']));
  });

  it('J9d: is taken back by a reload without a wait', async () => {
    const { sim, version, keepHanging } = await start(setup);
    await keepHanging('n3');
    sim.leave('n3');
    await sim.run(1000);
    sim.restart('n3');
    await sim.runUntil(() => version() === 2, { withinMs: 4000 });
  });

  it('J9d: returns after a single hang without a wait', async () => {
    const { sim, pause, version } = await start(setup);
    pause('n3', 8000);
    await sim.run(8000);
    // A device is ineligible for 10 s after a stall (E8a).
    await sim.runUntil(() => version() === 2, { withinMs: sim.isOfTabs ? 500 : 16_000 });
  });

  it('J9d: returns after each of several hangs that are minutes apart', async () => {
    const { sim, pause, version } = await start(setup);
    for (let hang = 0; hang < 4; hang += 1) {
      pause('n3', 12_000);
      await sim.run(12_000);
      await sim.runUntil(() => version() === 2, { withinMs: sim.isOfTabs ? 600 : 16_000 });
      await sim.run(2 * MINUTE);
    }
  });

  it('J9d: does not count a page that freezes, however often', async () => {
    const { sim, version } = await start(setup);
    for (let round = 0; round < 5; round += 1) {
      sim.freeze('n3');
      await sim.run(15_000);
      sim.thaw('n3');
      await sim.runUntil(() => version() === 2, { withinMs: 10_000 });
      await sim.run(5000);
    }
  });

  it('J9d: gets the next turn if the old code refuses to run', async () => {
    const { sim, bugs, pause, version } = await start(setup);
    bugs.set('n1', 'throws').set('n2', 'throws');
    pause('n3', 20_000);
    await sim.run(20_000);
    await sim.runUntil(() => version() === 2, { withinMs: 35_000 });
  });
});

describe.each(TABS)('%s whose newest tab hangs', (setup) => {
  it('J9a: resumes as soon as after any hang, and is not disturbed by sleep', async () => {
    const { sim, pause, idleSince, from } = await start(setup);
    sim.pause('n3');
    await sim.run(MINUTE);
    expect(idleSince(from).totalMs).toBeLessThan(4000);

    for (const id of ['n1', 'n2']) pause(id, MINUTE);
    await sim.run(MINUTE);
    const wokeAt = sim.now;
    await sim.run(5 * MINUTE);
    expect(idleSince(wokeAt).totalMs).toBe(0);
  });

  it('J9b: offers it to a follower that has hung only once', async () => {
    const { sim, worker, idleSince, from } = await start(setup, [1, 2, 2]);
    const leader = worker();
    sim.pause(leader === 'n2' ? 'n3' : 'n2');
    sim.leave(leader);
    await sim.run(5 * MINUTE);
    expect(idleSince(from).totalMs).toBeLessThan(6000);
  });

  it('J9d: stays there if the whole computer has slept', async () => {
    const { sim, pause, starts } = await start(setup);
    const earlier = starts.length;
    for (const id of sim.ids) pause(id, 10 * MINUTE);
    await sim.run(12 * MINUTE);
    expect(starts.slice(earlier)).toEqual([]);
  });
});

describe.each(RESOURCES)('%s whose newest code does not open', (setup) => {
  it('H3: gives way after a turn if it is stuck opening', async () => {
    const { sim, bugs, idleSince, from, snapshots } = await start(setup);
    bugs.set('n3', 'stuck opening');
    await sim.run(MINUTE);
    expect(idleSince(from).totalMs).toBeLessThan(26_000);
    expect(snapshots.get('n1')).toMatchObject({ status: 'ready', isOutdated: true });
    expect(snapshots.get('n3')).toMatchObject({ status: 'connecting', isLeader: false });
  });

  it('H3: gives way although it has recovered from an outage in the same term', async () => {
    const { sim, bugs, version } = await start(setup);
    bugs.set('n3', 'refused');
    await sim.run(15_000);
    bugs.clear();
    await sim.run(5 * MINUTE);
    bugs.set('n3', 'stuck opening');
    await sim.run(40_000);
    expect(version()).toBe(1);
  });

  it('J9d: reaches the oldest code if two newer versions are stuck opening', async () => {
    const { sim, bugs, version } = await start(setup, [1, 2, 3]);
    bugs.set('n2', 'stuck opening').set('n3', 'stuck opening');
    await sim.runUntil(() => version() === 1, { withinMs: 4 * MINUTE });
  });

  it('J9d: does not keep giving way while the server answers nobody', async () => {
    const { sim, bugs, starts, version } = await start(setup, [1, 2]);
    for (const id of sim.ids) bugs.set(id, 'stuck opening');
    await sim.run(2 * MINUTE);
    const earlier = starts.length;
    await sim.run(10 * MINUTE);
    bugs.clear();
    await sim.runUntil(() => version() === 2, { withinMs: MINUTE });
    expect(starts.slice(earlier)).not.toContain('n1');
  });

  it.each(['refused', 'stopped'] as const)(
    'J9e, H10: returns promptly if old code is %s',
    async (bug) => {
      const { sim, bugs, pause, version, snapshots } = await start(setup, [1, 1, 1, 2]);
      for (const id of ['n1', 'n2', 'n3']) bugs.set(id, bug);
      // The leader polls a silent tab every 500 ms, and the transfer takes a few round trips.
      const withinMs = sim.isOfTabs ? 600 : 16_000;
      for (let hang = 0; hang < 2; hang += 1) {
        pause('n4', 8000);
        await sim.run(8000);
        await sim.runUntil(() => version() === 2, { withinMs });
        await sim.run(20_000);
      }

      bugs.set('n4', 'stuck opening');
      await sim.run(50_000);
      bugs.delete('n4');
      await sim.runUntil(() => version() === 2, { withinMs: 2 * MINUTE });
      await sim.run(1000);
      expect(snapshots.get('n1').status).toBe('ready');
    },
  );

  it('H10: a stop by the newest code holds for every tab', async () => {
    const { sim, bugs, starts, snapshots } = await start(setup);
    const earlier = starts.length;
    bugs.set('n3', 'stopped');
    await sim.run(5 * MINUTE);
    expect(starts.slice(earlier)).toEqual([]);
    for (const { status } of snapshots.values()) expect(status).toBe('error');
  });

  it('J9e: does not return to it for being visible', async () => {
    const options = { preferVisible: { afterMs: 2000 } };
    const { sim, bugs, idleSince, from } = await start(setup, [1, 1, 2], options);
    for (const id of ['n1', 'n2']) sim.hide(id);
    bugs.set('n3', 'stuck opening');
    await sim.run(10 * MINUTE);
    expect(idleSince(from).totalMs).toBeLessThan(3 * 36_000);
  });
});

describe.each(RESOURCES)('%s that older code runs beside a newer tab', (setup) => {
  it('H3a: the newer tab is not ready, and says why', async () => {
    const { sim, snapshots, keepHanging } = await start(setup);
    await keepHanging('n3');
    expect(snapshots.get('n3')).toMatchObject({
      status: 'connecting',
      error: { code: 'not-leader' },
    });
    await sim.run(MINUTE);
    expect(snapshots.get('n3')).toMatchObject({ status: 'ready', isLeader: true });
  });

  it('H3a: each call after a dialog brings the work back, and runs on its own code', async () => {
    const { sim, pause, call } = await start(setup);
    for (let dialog = 0; dialog < 6; dialog += 1) {
      pause('n3', 8000);
      await sim.run(8000);
      expect(await call('n3')).toBe(2);
      await sim.run(3000);
    }
  });

  it('H3a: a call brings the work back once a server that did not answer has returned', async () => {
    const { sim, bugs, call, version } = await start(setup);
    bugs.set('n3', 'stuck opening');
    await sim.runUntil(() => version() === 1);
    bugs.clear();
    expect(await call('n3')).toBe(2);
  });

  it('H3a: calls time out while their own code stays stuck, and move the work only once', async () => {
    const { sim, bugs, call, idleSince, version } = await start(setup);
    bugs.set('n3', 'stuck opening');
    await sim.runUntil(() => version() === 1);
    const from = sim.now;
    for (let attempt = 0; attempt < 4; attempt += 1) expect(await call('n3')).toBe('timeout');
    expect(await call('n1')).toBe(1);
    expect(idleSince(from).totalMs).toBeLessThan(27_000);
  });
});

describe.each(['a job among tabs', 'a job among devices'] as const)('%s', (setup) => {
  it('J9d: gives way if the newest work is stuck in an earlier term', async () => {
    const { sim, version, worker } = await start(setup);
    const { leadership } = sim.node('n3');
    leadership.lead(() => new Promise(() => undefined), { version: 2 }).catch(() => undefined);
    await sim.run(1000);
    void leadership.resign();
    await sim.run(30_000);
    expect([version(), leadership.isSelf]).toEqual([1, false]);
    expect(worker()).not.toBe('n3');
  });
});

it('J9d: a new page that first leads alone takes the job as soon as it meets the others', async () => {
  const { sim, versionOf, version } = await start('a job among devices');
  versionOf.set('n4', 3);
  sim.add('n4');
  sim.net.partition([['n4']]);
  await sim.run(30_000);
  expect(sim.node('n4').leadership.isSelf).toBe(true);

  sim.net.heal();
  await sim.run(15_000);
  expect([version(), sim.node('n3').leadership.current.id]).toEqual([3, 'n4']);
});

it('J9d: a newer device whose network keeps failing is not handed the job again', async () => {
  const { sim, idleSince, from } = await start('a job among devices');
  const handovers = () => sim.ids.flatMap((id) => sim.node(id).inspect().handovers).length;
  const earlier = handovers();
  for (let round = 0; round < 20; round += 1) {
    sim.net.partition([['n3']]);
    await sim.run(10_000);
    sim.net.heal();
    await sim.run(20_000);
  }
  expect(handovers() - earlier).toBeLessThanOrEqual(2);
  expect(idleSince(from).totalMs).toBeLessThan(5000);
});
