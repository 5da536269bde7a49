// Newer code that throws, because it is broken or its server is down, never brings old code back.
import { describe, expect, it } from 'vitest';
import { service } from '../../src/features/service/index.ts';
import { JOBS, RESOURCES, SETUPS, start } from './versioned-cluster.ts';

const MINUTE = 60_000;

describe.each(SETUPS)('%s whose newest code throws', (setup) => {
  it('J9: runs no old code during or after outages of its server', async () => {
    const { sim, bugs, version, startedVersions } = await start(setup, [1, 2, 2]);
    for (const outageMs of [12_000, 35_000, 5 * MINUTE]) {
      for (const id of sim.ids) bugs.set(id, 'throws');
      await sim.run(outageMs);
      bugs.clear();
      await sim.runUntil(() => version() === 2, { withinMs: 15_000 });
      await sim.run(30_000);
    }
    expect(startedVersions()).toEqual([2]);
  });

  it('J9: goes to a member of the same version on which it works', async () => {
    const { sim, bugs, worker, version, startedVersions } = await start(setup, [1, 2, 2]);
    bugs.set(worker(), 'throws');
    await sim.run(MINUTE);
    expect([version(), startedVersions()]).toEqual([2, [2]]);
  });

  it.each(['leaves', 'crashes', 'resigns'])(
    'J9a: starts no old code when one of two failing members %s',
    async (how) => {
      const { sim, bugs, startedVersions } = await start(setup, [1, 2, 2]);
      bugs.set('n2', 'throws').set('n3', 'throws');
      await sim.run(2 * MINUTE);
      const leader = sim.node('n1').leadership.current.id;
      if (how === 'leaves') sim.leave(leader);
      else if (how === 'crashes') sim.crash(leader);
      else void sim.node(leader).leadership.resign();
      await sim.run(MINUTE);
      expect(startedVersions()).toEqual([2]);
    },
  );

  it('J9: stays there although that member has given way before', async () => {
    const { sim, bugs, starts, keepHanging } = await start(setup);
    await keepHanging('n3');
    for (const id of sim.ids) bugs.set(id, 'throws');
    await sim.runUntil(() => sim.node('n3').leadership.isSelf, { withinMs: MINUTE });
    const earlier = starts.length;
    await sim.run(3 * MINUTE);
    expect(new Set(starts.slice(earlier))).toEqual(new Set(['n3']));
  });

  it.each([2, 3])('J9: runs again as soon as a member reloads into version %i', async (fixed) => {
    const { sim, bugs, versionOf, worker } = await start(setup, [1, 2, 2]);
    bugs.set('n2', 'throws').set('n3', 'throws');
    await sim.run(10 * MINUTE);
    const id = sim.node('n1').leadership.current.id === 'n2' ? 'n3' : 'n2';
    sim.leave(id);
    await sim.run(1000);
    bugs.delete(id);
    versionOf.set(id, fixed);
    sim.restart(id);
    // A leader of the same version first finishes its turn.
    await sim.runUntil(() => worker() === id, { withinMs: fixed === 2 ? 36_000 : 4000 });
  });
});

describe.each(JOBS)('%s that keeps failing on newer code', (setup) => {
  it('J9f: gives each older member one fault for each time', async () => {
    const { sim, bugs, blocked } = await start(setup);
    for (const count of [1, 2]) {
      bugs.set('n3', 'throws');
      await sim.run(2 * MINUTE);
      const fault = expect.stringMatching(/keeps failing.*raise the version/);
      for (const id of ['n1', 'n2']) expect(blocked.get(id)).toEqual(Array(count).fill(fault));
      bugs.clear();
      await sim.run(2 * MINUTE);
    }
    expect(blocked.get('n3')).toEqual([]);
  });

  it('J9f: gives them none for a brief failure', async () => {
    const { sim, bugs, blocked } = await start(setup);
    bugs.set('n3', 'throws');
    await sim.run(3000);
    bugs.clear();
    await sim.run(MINUTE);
    expect([...blocked.values()].flat()).toEqual([]);
  });

  it('J9: stays there if only a service fails, whose callers get the error', async () => {
    const { sim, startedVersions } = await start(setup);
    const [mail] = ['n1', 'n2'].map((id) =>
      service(sim.node(id), 'mail', () => ({ send: () => 1 })),
    );
    service(sim.node('n3'), 'mail', () => Promise.reject(new Error('A bug')));
    await sim.run(2 * MINUTE);
    const outcome = mail.send().catch(({ message }) => message);
    await sim.run(15_000);
    expect([await outcome, startedVersions()]).toEqual(['A bug', []]);
  });
});

describe.each(RESOURCES)('%s that keeps failing on newer code', (setup) => {
  it('H3: shows older tabs the error, until the newer tab closes', async () => {
    const { sim, bugs, versionOf, snapshots, call, startedVersions } = await start(setup, [1, 1]);
    versionOf.set('n3', 2);
    bugs.set('n3', 'throws');
    sim.add('n3');
    await sim.run(3000);

    const error = { message: expect.stringContaining('A bug') };
    for (let minute = 0; minute < 3; minute += 1) {
      expect(snapshots.get('n1')).toMatchObject({ status: 'error', error, isOutdated: true });
      await sim.run(MINUTE);
    }
    expect(await call('n1')).toBe('resource-failed');
    expect(startedVersions()).toEqual([2]);

    sim.leave('n3');
    await sim.run(5000);
    expect(snapshots.get('n1').status).toBe('ready');
  });
});
