// Members that are neither up nor down, in elections by rank.
import { describe, expect, it } from 'vitest';
import { fixedSeeds } from '../../../../../../../test-support/fault-schedules/schedule-count.ts';
import {
  eventsOf,
  leadersOf,
  settle,
} from '../../../../../../../test-support/simulated-cluster.ts';
import { block, JobLog, keepBlocking } from '../../../../../../../test-support/slow-members.ts';
import { withResolvers } from '../../../../../src/base/promise.ts';
import { highestId, oldestNode } from '../../../../../src/index.ts';
import {
  type SimulateOptions,
  type Simulation,
  simulate,
} from '../../../../../src/testing/index.ts';

/** Starts members with a job, one after another, so that they are in line in this order. */
async function start(ids: readonly string[], options: Partial<SimulateOptions> = {}) {
  const jobs = new JobLog();
  const sim = simulate({ seed: 1, nodes: 0, started: jobs.employ, ...options });
  for (const id of ids) {
    sim.add(id);
    await sim.run(600);
  }
  await sim.run(3000);
  expect(leadersOf(sim)).toEqual([ids[0]]);

  jobs.forget();
  return { sim, jobs };
}

const IDS = ['n1', 'n2', 'n3', 'n4'];
const SEEDS = fixedSeeds(3);

describe('a side whose leader a fence has rejected', () => {
  it.each(SEEDS)('X4a: elects only the next in line (seed %d)', async (seed) => {
    const { sim, jobs } = await start(IDS, { seed, latencyMs: [40, 150] });
    sim.node('n1').engine.fenced(5);
    await sim.run(4900);
    expect(jobs.starts).toEqual([]);
    expect(sim.node('n4').members.filter(({ candidate }) => !candidate)).toEqual([]);

    await sim.run(15_000);
    expect(jobs.starts).toEqual(['n2']);
    expect(sim.node('n2').leadership.epoch).toBe(6);
  });

  it('X4a: does so as promptly among a dozen hidden pages', async () => {
    const ids = Array.from({ length: 12 }, (_, index) => `n${index + 1}`);
    const { sim, jobs } = await start(ids);
    for (const [index, id] of ids.entries()) {
      sim.hide(id);
      sim.throttle(id, 1000, { phaseMs: 80 * index });
    }

    sim.node('n1').engine.fenced(5);
    await sim.run(12_000);
    expect(jobs.starts).toEqual(['n2']);
  });

  it('X4a: waits no longer for a next in line that joined last', async () => {
    const { sim } = await start(IDS, { jitter: false });
    for (const id of ['n2', 'n3']) sim.node(id).leadership.setCandidacy(false);
    sim.node('n1').engine.fenced(5);
    expect(await sim.runUntil(() => leadersOf(sim).includes('n4'))).toBeCloseTo(7500, -2);
  });

  it('X4a: waits twice as long after each rejection, although its leader changes', async () => {
    const { sim } = await start(IDS, { jitter: false });
    const outagesMs: number[] = [];
    for (const id of ['n1', 'n2', 'n3']) {
      const { engine, leadership } = sim.node(id);
      engine.fenced(leadership.epoch + 1);
      outagesMs.push(await sim.runUntil(() => leadersOf(sim).length > 0));
      await sim.run(1000);
    }
    expect(outagesMs).toEqual([7500, 15_000, 30_000].map((ms) => expect.closeTo(ms, -3)));
  });

  it('X4a: does not keep a member waiting that has never heard of the rejection', async () => {
    const { sim, jobs } = await start(IDS, { jitter: false });
    sim.node('n1').engine.fenced(5);
    await sim.run(1000);

    sim.add('n5');
    await sim.run(2500);
    expect(jobs.starts).toEqual(['n2']);
  });

  it('X4a: fails over as usual once it has met another leader', async () => {
    const { sim } = await start(IDS);
    sim.net.partition([['n1', 'n2']]);
    await sim.run(30_000);
    sim.node('n1').engine.fenced(2);
    await sim.run(100);
    sim.net.heal();
    await sim.runUntil(() => sim.node('n2').leadership.current?.id === 'n3', { withinMs: 3000 });
    await sim.run(1000);

    sim.leave('n3');
    await sim.run(500);
    expect(eventsOf(sim, 'n2', 'change').at(-1)).toMatchObject({ leader: 'n2' });
  });
});

describe.each(SEEDS)('members that become candidates together (seed %d)', (seed) => {
  const options = { seed, latencyMs: [40, 150] } as const;

  it('E3c: elect one leader after they had all withdrawn', async () => {
    const { sim, jobs } = await start(IDS, options);
    for (const id of IDS.toReversed()) sim.node(id).leadership.setCandidacy(false);
    await sim.run(3000);

    for (const id of IDS) sim.node(id).leadership.setCandidacy(true);
    await sim.run(1000);
    expect(jobs.starts).toEqual(['n2']);
  });

  it('E3c: elect one leader when the database behind minEpoch answers', async () => {
    const jobs = new JobLog();
    const { promise, resolve } = withResolvers<number>();
    const sim = simulate({ ...options, nodes: 4, minEpoch: () => promise, started: jobs.employ });
    await sim.run(4000);

    resolve(7);
    await sim.run(1000);
    expect(jobs.starts).toEqual(['n1']);
  });

  it('E3c: elect one leader when their stores stop hanging', async () => {
    const { sim, jobs } = await start(IDS, { ...options, store: true });
    for (const id of IDS) sim.store(id).fail('hang');
    sim.leave('n1');
    await sim.run(6000);

    for (const id of IDS) sim.store(id).fail(null);
    await sim.run(1000);
    expect(jobs.starts).toEqual(['n2']);
  });

  it('E3c: elect one leader although the link between the first two is late', async () => {
    const { sim, jobs } = await start(IDS.slice(0, 3), { seed, latencyMs: [10, 20] });
    for (const id of sim.ids.toReversed()) sim.node(id).leadership.setCandidacy(false);
    await sim.run(3000);

    // The former leader, n1, is now last in line.
    sim.net.stall('n2', 'n3');
    for (const id of sim.ids) sim.node(id).leadership.setCandidacy(true);
    await sim.run(300);
    sim.net.unstall('n2', 'n3');
    await sim.run(1000);
    expect(jobs.starts).toEqual(['n2']);
  });

  it('E3c: start one job, however far apart they return', async () => {
    for (const apartMs of [50, 100, 200, 300]) {
      const { sim, jobs } = await start(IDS.slice(0, 3), options);
      for (const id of sim.ids.toReversed()) sim.node(id).leadership.setCandidacy(false);
      await sim.run(1000);

      sim.node('n3').leadership.setCandidacy(true);
      await sim.run(apartMs);
      sim.node('n2').leadership.setCandidacy(true);
      await sim.run(1000);
      expect(jobs.starts).toHaveLength(1);
    }
  });
});

it('E3c: a member that becomes a candidate does not wait for a suspect to answer', async () => {
  const { sim } = await start(IDS.slice(0, 3), { latencyMs: [10, 10] });
  for (const id of ['n2', 'n3']) sim.node(id).leadership.setCandidacy(false);
  sim.crash('n1');
  await sim.run(6000);

  sim.node('n3').leadership.setCandidacy(true);
  expect(await sim.runUntil(() => leadersOf(sim).length > 0)).toBeLessThan(300);
});

const BUSY = { blockMs: 2500, breakMs: 1000 };
/** Two of these in a row leave no time for a round trip in between. */
const LONG_TASK = { blockMs: 2200, breakMs: 5 };

function kill(sim: Simulation, id: string): void {
  sim.crash(id);
  sim.hint(id, 'away');
}

describe.each([
  { name: 'oldestNode()', election: oldestNode, ids: ['n1', 'n2', 'n3'] },
  { name: 'highestId()', election: highestId, ids: ['n3', 'n2', 'n1'] },
])('a next in line that keeps blocking, under $name', ({ election, ids }) => {
  const [first = '', , third = ''] = ids;

  it.each([
    BUSY,
    { blockMs: 2500, breakMs: 50 },
    { blockMs: 2500, breakMs: 1600 },
    { blockMs: 6000, breakMs: 600 },
  ])(
    'E8d: leaves the job to the third, with blocks of $blockMs ms and breaks of $breakMs ms',
    async (rhythm) => {
      const { sim, jobs } = await start(ids, { election });
      keepBlocking(sim, ['n2'], rhythm);
      await sim.run(2 * (rhythm.blockMs + rhythm.breakMs) + 1000);

      kill(sim, first);
      await sim.run(6000);
      expect(jobs.runners(sim)).toEqual([third]);
      await sim.run(60_000);
      expect(jobs.starts).toEqual([third]);
    },
  );

  it('E8d: delays the failover after a hang by no more than the suspicion window', async () => {
    const { sim, jobs } = await start(ids, { election });
    keepBlocking(sim, ['n2'], BUSY);
    sim.pause(first);
    await sim.run(24_000);
    expect(jobs.starts).toEqual([third]);
  });

  it('E8d: is a candidate again once it has run steadily', async () => {
    const { sim } = await start(ids, { election });
    await block(sim, ['n2'], BUSY, 2);
    kill(sim, first);
    await block(sim, ['n2'], BUSY, 4);
    const isCandidate = () => sim.node(third).members.every(({ candidate }) => candidate);
    expect(await sim.runUntil(isCandidate)).toBeCloseTo(9000, -3);
  });
});

it('E8d: a member that keeps blocking does not count on a killed one to go first', async () => {
  const { sim, jobs } = await start(IDS);
  keepBlocking(sim, ['n3'], BUSY);
  await sim.run(2 * (BUSY.blockMs + BUSY.breakMs));
  kill(sim, 'n1');
  await sim.runUntil(() => jobs.starts.includes('n2'));
  await sim.run(5000);

  // n3 never runs for long enough to suspect n1, which is still ahead of it in its own roster.
  sim.leave('n2');
  await sim.run(6000);
  expect(jobs.runners(sim)).toEqual(['n4']);
});

it('M17e: a member that keeps blocking confirms that the leader refuses connections', async () => {
  const { sim, jobs } = await start(IDS.slice(0, 3));
  keepBlocking(sim, ['n2'], BUSY);
  await sim.run(700);

  // The third's only other link has stopped answering, so it suspects its own firewall.
  for (const id of ['n2', 'n3']) sim.net.reconnect('n1', id);
  sim.crash('n1');
  sim.hint('n1', 'refused');
  await sim.run(6000);
  expect(jobs.starts).toEqual(['n3']);
});

it.each([2000, 4000])(
  'E8d: members that all keep blocking elect a leader in breaks of %d ms',
  async (breakMs) => {
    const { sim, jobs } = await start(IDS.slice(0, 3));
    kill(sim, 'n1');
    await block(sim, ['n2', 'n3'], { blockMs: 2500, breakMs }, 3);
    expect(jobs.starts).not.toEqual([]);
  },
);

it('E8d: a newcomer with a higher id stops preempting while it keeps blocking', async () => {
  const { sim, jobs } = await start(['n2', 'n1'], { election: highestId });
  sim.add('n3', { candidate: false });
  await sim.run(1000);
  const stop = keepBlocking(sim, ['n3'], BUSY);
  await sim.run(2 * 3500 - 1000);

  sim.node('n3').leadership.setCandidacy(true);
  await sim.run(60_000);
  // The first handover had begun when the newcomer blocked again.
  expect(jobs.starts).toEqual(['n2']);

  stop();
  await sim.run(12_000);
  expect(jobs.starts).toEqual(['n2', 'n3']);
});

it.each([2200, 3000, 3500])(
  'E8e: a newcomer with a higher id accepts a standing offer after two tasks of %d ms',
  async (blockMs) => {
    const { sim, jobs } = await start(['n2', 'n1'], { election: highestId });
    sim.add('n3');
    await sim.runUntil(() => jobs.runners(sim).length === 0);

    await block(sim, ['n3'], { blockMs, breakMs: 5 }, 2);
    expect(await sim.runUntil(() => jobs.runners(sim).length > 0)).toBeLessThan(1000);
  },
);

it('E8d: a stall that lasts over 10 s does not count as steady time', async () => {
  const { sim, jobs } = await start(['n3', 'n2', 'n1'], { election: highestId });
  keepBlocking(sim, ['n2'], { blockMs: 11_000, breakMs: 300 });
  await sim.run(20_000);

  kill(sim, 'n3');
  await sim.run(60_000);
  expect(jobs.starts).toEqual(['n1']);
});

it('M9: a guest that sleeps while it suspects its host waits on after it wakes', async () => {
  const { sim, jobs } = await start(['n1', 'n2']);
  sim.net.cut('n1', 'n2');
  sim.hint('n1', 'present');
  await sim.runUntil(() => eventsOf(sim, 'n2', 'membersuspect').length > 0);

  sim.pause('n2');
  await sim.run(15_000);
  sim.resume('n2');
  await sim.run(2000);
  sim.net.heal();
  await sim.run(10_000);
  expect(jobs.starts).toEqual([]);
});

it('Q10d: a target that can lead only long after a failed transfer does not take over', async () => {
  const { sim, jobs } = await start(IDS.slice(0, 3));
  const { leadership } = sim.node('n2');
  const transfer = sim.node('n1').leadership.transfer('n2');
  leadership.setCandidacy(false);
  expect(await settle(sim, transfer)).toBe('transfer-failed');
  await sim.run(60_000);

  leadership.setCandidacy(true);
  await sim.run(5000);
  expect(jobs.starts).toEqual(['n1']);
});

it('Q10d: a target that can lead just as the transfer fails starts no second job', async () => {
  for (let delayMs = 4400; delayMs <= 5100; delayMs += 20) {
    const { sim, jobs } = await start(IDS.slice(0, 3));
    const { leadership } = sim.node('n2');
    const transfer = sim.node('n1').leadership.transfer('n2');
    transfer.catch(() => undefined);
    leadership.setCandidacy(false);
    await sim.run(delayMs);

    leadership.setCandidacy(true);
    await sim.run(2000);
    expect(jobs.starts, `a candidate again after ${delayMs} ms`).toHaveLength(1);
  }
});

it('M17e: a refusal from a minute ago does not confirm a later suspicion', async () => {
  const { sim, jobs } = await start(IDS.slice(0, 3));
  sim.hint('n1', 'refused');
  await sim.run(60_000);

  keepBlocking(sim, ['n3'], BUSY);
  sim.net.partition([['n1']]);
  for (const id of ['n2', 'n3']) sim.net.reconnect('n1', id);
  await sim.run(8000);
  sim.net.heal();
  await sim.run(10_000);
  expect(jobs.starts).toEqual([]);
});

describe('the only member with the job, which keeps blocking', () => {
  async function startWithIdleThird(options: Partial<SimulateOptions> = {}) {
    const jobs = new JobLog();
    const { sim } = await start(IDS.slice(0, 3), {
      ...options,
      started: (node, sim) => node.id !== 'n3' && jobs.employ(node, sim),
    });
    jobs.forget();
    return { sim, jobs };
  }

  it('E8d: gets it back from a member that went first', async () => {
    const detection = { minLeaderSuspicionMs: 8000 };
    const { sim, jobs } = await startWithIdleThird({ detection });
    keepBlocking(sim, ['n2'], { blockMs: 2500, breakMs: 4000 });
    await sim.run(13_500);

    kill(sim, 'n1');
    await sim.runUntil(() => leadersOf(sim).includes('n3'), { withinMs: 3000 });
    await sim.run(60_000);
    expect([jobs.starts, jobs.runners(sim)]).toEqual([['n2'], ['n2']]);
  });

  it('E8a: runs it between its stalls', async () => {
    const { sim, jobs } = await startWithIdleThird();
    sim.leave('n1');
    await sim.run(1000);
    keepBlocking(sim, ['n2'], { blockMs: 3300, breakMs: 4000 });

    await sim.run(60_000);
    jobs.forget();
    await sim.run(60_000);
    expect(jobs.starts.length).toBeGreaterThanOrEqual(2);
    expect(jobs.starts.length).toBeLessThanOrEqual(6);
  });
});

describe('a follower that has had two long tasks', () => {
  it.each([2, 3])('E8d: is still next in line among %d', async (count) => {
    const { sim, jobs } = await start(IDS.slice(0, count));
    await block(sim, ['n2'], LONG_TASK, 2);
    await sim.run(200);

    sim.leave('n1');
    await sim.run(200);
    expect(jobs.starts).toEqual(['n2']);
  });

  it('E8d: still accepts a transfer, although another member has crashed', async () => {
    const { sim } = await start(IDS);
    sim.crash('n4');
    await block(sim, ['n2'], LONG_TASK, 2);
    await sim.run(200);
    expect(await settle(sim, sim.node('n1').leadership.transfer('n2'))).toBe('done');
  });

  it('E8d: takes over promptly if the member that it let go first is killed too', async () => {
    const { sim, jobs } = await start(IDS.slice(0, 3));
    await block(sim, ['n2'], LONG_TASK, 1);
    sim.leave('n1');
    await block(sim, ['n2'], LONG_TASK, 1);
    await sim.run(2000);
    expect(jobs.starts).toEqual(['n3']);
    expect(sim.node('n3').members.find(({ id }) => id === 'n2')?.candidate).toBe(false);

    kill(sim, 'n3');
    await sim.run(1500);
    expect(jobs.runners(sim)).toEqual(['n2']);
  });
});

describe.each(SEEDS)('members that stall together (seed %d)', (seed) => {
  const ids = [...IDS, 'n5'];

  it.each([
    ['their leader stalls with them', () => undefined],
    ['their leader is killed', (sim: Simulation) => kill(sim, 'n1')],
  ])('E8d: start one job if %s', async (_, endLeader) => {
    const { sim, jobs } = await start(ids, { seed, latencyMs: [40, 150] });
    endLeader(sim);
    await block(sim, ids, LONG_TASK, 2);
    await sim.run(3000);
    expect(jobs.starts).toHaveLength(1);

    await sim.run(20_000);
    expect(jobs.starts).toEqual(jobs.runners(sim));
  });
});

describe('a suspected leader that signaling reports as away', () => {
  /** Cuts off the host of a pair until its guest has suspected it for a while. */
  async function startOutage() {
    const { sim, jobs } = await start(['n1', 'n2']);
    sim.net.cut('n1', 'n2');
    sim.hint('n1', 'present');
    await sim.run(5500);
    return { sim, jobs };
  }

  it('M17: keeps its job if that was only the close of its old socket', async () => {
    const { sim, jobs } = await startOutage();
    sim.hint('n1', 'away');
    await sim.run(300);
    sim.net.heal();
    sim.hint('n1', 'present');

    await sim.run(20_000);
    expect(jobs.starts).toEqual([]);
  });

  it.each([false, true])(
    'M17: is replaced after one second, however often the report is repeated (flapping: %s)',
    async (isFlapping) => {
      const { sim, jobs } = await startOutage();
      for (let count = 0; count < 3; count++) {
        if (isFlapping) sim.hint('n1', 'present');
        sim.hint('n1', 'away');
        await sim.run(400);
      }
      expect(jobs.starts).toEqual(['n2']);
    },
  );
});

it('J4: the job resumes once a candidate stops blocking, after all have for a minute', async () => {
  const { sim, jobs } = await start(IDS.slice(0, 3));
  kill(sim, 'n1');
  keepBlocking(sim, ['n3'], BUSY);
  await block(sim, ['n2'], BUSY, 17);

  await sim.run(12_000);
  expect(jobs.starts).toEqual(['n2']);
});
