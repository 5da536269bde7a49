import { describe, expect, it } from 'vitest';
import { isLed, leaderOf } from '../../../../test-support/simulated-cluster.ts';
import { quorum } from '../../src/engines/mesh/quorum.ts';
import { service } from '../../src/features/service/index.ts';
import type { Term } from '../../src/index.ts';
import { VERSION_CHANNEL } from '../../src/node/channel.ts';
import { type SimulateOptions, simulate } from '../../src/testing/index.ts';
import { MODES, type Mode } from './jobs/schedule.ts';

const MINUTE = 60_000;
const IDS = ['n1', 'n2', 'n3', 'n4', 'n5'];

/** Five members, of which `n1` leads. `starts` lists each run's member. */
async function start(mode: Mode, options: Partial<SimulateOptions> = {}) {
  const sim = simulate({
    seed: 1,
    nodes: IDS,
    engine: mode === 'tabs' ? 'tabs' : 'mesh',
    ...(mode === 'quorum' && { election: () => quorum({ voters: IDS }) }),
    ...options,
  });
  await sim.runUntil(() => isLed(sim), { withinMs: 20_000 });
  if (leaderOf(sim) !== 'n1') void sim.node(leaderOf(sim) as string).leadership.transfer('n1');
  await sim.run(10_000);

  const broken = new Set<string>();
  const running = new Set<string>();
  const starts: string[] = [];
  let overlaps = 0;
  const lead = (id: string, version?: number) => {
    const controller = new AbortController();
    const work = async ({ sleep }: Term) => {
      overlaps += [...running].filter((other) => sim.running.includes(other)).length;
      starts.push(id);
      running.add(id);
      try {
        while (!broken.has(id)) await sleep(1000);
        throw new Error('A bug');
      } finally {
        await sim.sleep(200);
        running.delete(id);
      }
    };
    const leadOptions = { signal: controller.signal, ...(version !== undefined && { version }) };
    sim
      .node(id)
      .leadership.lead(work, leadOptions)
      .catch(() => undefined);
    return () => controller.abort();
  };
  return { sim, broken, running, starts, lead, overlaps: () => overlaps };
}

describe.each(MODES)("a job's version (%s)", (mode) => {
  it('J9: a hotfix takes the job over without an overlap, and keeps it', async () => {
    const { sim, starts, lead, overlaps } = await start(mode);
    for (const id of ['n1', 'n2', 'n3']) lead(id);
    await sim.run(5000);
    lead('n4', 1);
    await sim.run(1000);
    expect(starts).toEqual(['n1', 'n4']);

    lead('n5', 1);
    await sim.run(10 * MINUTE);
    expect([starts, overlaps()]).toEqual([['n1', 'n4'], 0]);
    expect(sim.node('n1').inspect().handovers).toMatchObject([{ reason: 'outdated-version' }]);
  });

  it('J9: goes straight to the highest version', async () => {
    const { sim, starts, lead } = await start(mode);
    for (const [index, id] of IDS.entries()) lead(id, [11, 2, 10, 9, 1][index]);
    await sim.run(1000);
    sim.leave('n1');
    await sim.run(MINUTE);
    expect(starts).toEqual(['n1', 'n3']);
  });

  it.each(['leave', 'crash', 'pause'] as const)(
    'J9a: old code does not run after a %s, until the last newer member is gone',
    async (fault) => {
      for (const seed of [1, 2, 3, 4]) {
        const { sim, starts, lead } = await start(mode, { seed });
        // A new leader vetoes everyone until it has their lists of services.
        for (const id of IDS) service(sim.node(id), 'mail', () => ({}));
        for (const id of ['n1', 'n2', 'n3']) lead(id, 1);
        await sim.run(1000);
        lead('n4', 2);
        await sim.run(5000);
        lead('n5', 2);
        await sim.run(5000);

        sim[fault]('n4');
        await sim.run(30_000);
        expect(starts, `seed ${seed}`).toEqual(['n1', 'n4', 'n5']);
        sim.leave('n5');
        await sim.run(15_000);
        expect(starts.slice(3), `seed ${seed}`).toEqual([expect.stringMatching(/n[123]/)]);
      }
    },
  );

  it('J9: the old code runs again once the newer call is canceled, or is rolled back', async () => {
    const { sim, starts, lead } = await start(mode);
    lead('n1', 1);
    let cancel = lead('n2', 2);
    await sim.run(5000);
    cancel();
    await sim.run(25_000);
    cancel = lead('n2', 2);
    await sim.run(25_000);
    cancel();
    lead('n2');
    await sim.run(5 * MINUTE);
    expect(starts.filter((id, index) => id !== starts[index - 1]).join()).toBe('n1,n2,n1,n2,n1');
  });

  it('J9a: the job returns promptly, however often the newer member resigns', async () => {
    const { sim, running, lead } = await start(mode);
    for (const id of IDS) lead(id, id === 'n2' ? 2 : 1);
    await sim.run(5000);
    for (let round = 1; round <= 6; round += 1) {
      await sim.run(MINUTE);
      void sim.node('n2').leadership.resign();
      await sim.run(mode === 'quorum' ? 6000 : 2500);
      expect([...running]).toEqual(['n2']);
    }
  });

  it('J9b: a newer member that wakes up gets the job in one handover', async () => {
    const { sim, starts, lead } = await start(mode);
    lead('n1', 1);
    lead('n3', 1);
    sim.freeze('n2');
    lead('n2', 2);
    await sim.run(10_000);
    sim.thaw('n2');
    await sim.run(20_000);
    const handovers = sim.node('n1').inspect().handovers;
    expect([starts.at(-1), handovers.at(-1)?.outcome]).toEqual(['n2', 'succeeded']);
    expect(starts).not.toContain('n3');
  });

  it.each(['is not a candidate', 'lacks a service'])(
    'J9b: the old code keeps running while the newer member %s',
    async (problem) => {
      const { sim, running, starts, lead } = await start(mode);
      if (problem === 'lacks a service') service(sim.node('n1'), 'mail', () => ({}));
      else sim.node('n2').leadership.setCandidacy(false);
      lead('n2', 2);
      await sim.run(500);
      lead('n1', 1);
      await sim.run(MINUTE);
      expect([starts, [...running]]).toEqual([['n1'], ['n1']]);
    },
  );
});

it('J9: a remount in a hidden page does not hand the job to older code', async () => {
  const { sim, starts, lead } = await start('tabs', { preferVisible: { afterMs: 1000 } });
  const cancel = lead('n1', 2);
  lead('n2', 1);
  sim.hide('n1');
  await sim.run(10_000);
  cancel();
  await sim.run(500);
  lead('n1', 2);
  await sim.run(10_000);
  expect([starts, sim.node('n1').leadership.isSelf]).toEqual([['n1', 'n1'], true]);
  expect(sim.node('n1').inspect().handovers).toMatchObject([{ outcome: 'vetoed' }]);
});

it('J9c: a version that is lost is repeated, and a cluster without versions sends none', async () => {
  const { sim, starts, lead } = await start('devices');
  let sent = 0;
  for (const id of IDS) {
    const { engine } = sim.node(id);
    const send = engine.send.bind(engine);
    engine.send = (message) =>
      message.channel === VERSION_CHANNEL && ++sent <= 2 ? 'sent' : send(message);
  }

  lead('n1');
  lead('n2', 0);
  await sim.run(MINUTE);
  expect(sent).toBe(0);
  lead('n3', 1);
  await sim.run(4000);
  expect(starts).toEqual(['n1', 'n3']);
});

it('J9c: ignores a version that is not an integer', async () => {
  const { sim, starts, lead } = await start('tabs');
  lead('n1');
  lead('n2');
  for (const data of [{}, ...['1e999', 'NaN', '{}', '1.5'].map((text) => Buffer.from(text))]) {
    sim
      .node('n2')
      .engine.send({ channel: VERSION_CHANNEL, to: null, instance: null, data, epoch: 0 });
    await sim.run(1000);
  }
  expect(starts).toEqual(['n1']);
});

it.each([-1, 1.5, '2', Number.NaN])('refuses the version %s', async (version) => {
  const { sim } = await start('tabs');
  const call = sim.node('n1').leadership.lead(() => undefined, { version: version as number });
  await expect(call).rejects.toThrow(/lead\(\): .*version must be/);
});
