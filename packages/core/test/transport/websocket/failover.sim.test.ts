import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { seededRandom } from '../../../src/testing/simulator/sim-random.ts';
import { ERRORS, Replicas } from './replicas.ts';

beforeEach(() => {
  vi.useFakeTimers();
  // Fake timers do not control a MessageChannel, so its messages would arrive in real time.
  vi.stubGlobal('MessageChannel', undefined);
  vi.spyOn(Math, 'random').mockImplementation(seededRandom(1, 0));
  // A node takes its id and the phase of its heartbeats from here, and the times depend on both.
  const random = seededRandom(1, 1);
  vi.spyOn(crypto, 'getRandomValues').mockImplementation((words) => {
    (words as Uint32Array).set([random() * 2 ** 32]);
    return words;
  });
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
  vi.restoreAllMocks();
});

async function settled(count: number, detection = {}): Promise<Replicas> {
  const replicas = new Replicas(count, detection);
  await replicas.settle();
  expect(replicas.working).toEqual([replicas.at(0)]);
  return replicas;
}

describe('a starting replica', () => {
  it('W8k: runs the job after 3 s if the other ports are closed', async () => {
    const replicas = new Replicas(3);
    replicas.start('ws://replica-0');
    await replicas.run(3200);
    expect([replicas.working.length, replicas.at(0).node?.state]).toEqual([1, 'joined']);
  });

  it('W8k, E9b: starts no job while its sidecar refuses every connection for 8 s', async () => {
    const replicas = await settled(3);
    replicas.kill(replicas.at(2));
    replicas.block((one) => one === replicas.all[3]);
    replicas.start('ws://replica-2');
    await replicas.run(8000);
    expect(replicas.at(3).node?.state).toBe('isolated');

    replicas.block(() => false);
    await replicas.run(10_000);
    expect([replicas.gapMs, replicas.overlapMs, replicas.at(3).node?.state]).toEqual([
      0,
      0,
      'joined',
    ]);
  });
});

describe('a killed leader', () => {
  it.each([
    [3, 1],
    [4, 2],
    [5, 1],
    [6, 3],
    [6, 4],
  ])('W8h: is replaced within 1.5 s, when of %i replicas %i are killed', async (count, killed) => {
    const replicas = await settled(count);
    for (const replica of replicas.all.slice(0, killed)) replicas.kill(replica);
    await replicas.run(6000);
    expect(replicas.gapMs).toBeLessThanOrEqual(1500);
    expect([replicas.working.length, replicas.overlapMs]).toEqual([1, 0]);
  });

  it('M17e: is replaced within 1.5 s each time, down to the last two replicas', async () => {
    const replicas = await settled(4);
    for (const replica of replicas.all.slice(0, 2)) {
      replicas.kill(replica);
      await replicas.run(2000);
    }
    expect(replicas.gapMs).toBeLessThanOrEqual(1500);
    expect([replicas.working, replicas.overlapMs]).toEqual([[replicas.at(2)], 0]);
  });

  it.each([
    [2, 5000, 8000],
    [3, 5000, 8000],
    [4, 20_000, 23_000],
  ])(
    'M17e: is waited for by the lone survivor of %i that are killed together',
    async (count, minMs, maxMs) => {
      const replicas = await settled(count);
      for (const replica of replicas.all.slice(0, -1)) replicas.kill(replica);
      await replicas.run(maxMs + 1000);
      expect(replicas.gapMs).toBeGreaterThan(minMs);
      expect(replicas.gapMs).toBeLessThan(maxMs);
    },
  );

  it('W8d: is replaced within 1.5 s, although redials had backed off shortly before', async () => {
    const replicas = await settled(4);
    replicas.block((one, other) => one === replicas.at(0) && other !== replicas.at(3));
    await replicas.run(8000);
    replicas.block(() => false);
    await replicas.run(5000);
    // Make the jitter choose the longest redial delays, which is the worst case.
    vi.spyOn(Math, 'random').mockReturnValue(0.99);
    // Kill the last replica first. It was never blocked, so it would redial promptly and report the
    // leader's death to the others (M21), which would hide a slow redial of theirs.
    for (const index of [3, 0]) {
      replicas.kill(replicas.at(index));
      await replicas.run(3000);
    }
    expect(replicas.gapMs).toBeLessThanOrEqual(1500);
  });

  it.each(['refusedInDeno', 'refusedOverIpv4'] as const)(
    'W8h: is replaced within 1.5 s if the error is %s',
    async (error) => {
      const replicas = await settled(3);
      replicas.error = ERRORS[error];
      replicas.kill(replicas.at(0));
      await replicas.run(6000);
      expect(replicas.gapMs).toBeLessThanOrEqual(1500);
    },
  );

  it('W8h: is replaced within 1.5 s if it is restarted before anyone has redialed', async () => {
    const replicas = await settled(3);
    replicas.kill(replicas.at(0));
    replicas.start(replicas.at(0).url);
    await replicas.run(6000);
    expect(replicas.gapMs).toBeLessThanOrEqual(1500);
    expect([replicas.working, replicas.overlapMs]).toEqual([[replicas.at(1)], 0]);
  });

  it.each([
    [3, 'inBrowser', 4000, 5500],
    [3, 'noRoute', 4000, 5500],
    [2, 'noRoute', 6500, 8500],
  ] as const)('W8h: of %i is waited for if the error is %s', async (count, error, minMs, maxMs) => {
    const replicas = await settled(count);
    replicas.error = ERRORS[error];
    replicas.kill(replicas.at(0));
    await replicas.run(10_000);
    expect(replicas.gapMs).toBeGreaterThan(minMs);
    expect(replicas.gapMs).toBeLessThan(maxMs);
  });
});

it.each([
  [3, 1, 3000, 5000],
  [2, 1, 6000, 8000],
  [4, 2, 20_000, 23_000],
])(
  'M10, M16: if of %i replicas %i vanish, the job stops for %i to %i ms',
  async (count, lost, minMs, maxMs) => {
    const replicas = await settled(count);
    for (const replica of replicas.all.slice(0, lost)) replica.fate = 'vanished';
    await replicas.run(maxMs + 1000);
    expect(replicas.gapMs).toBeGreaterThan(minMs);
    expect(replicas.gapMs).toBeLessThan(maxMs);
  },
);

it.each([
  [3, 'every replica', 2500],
  [6, 'every replica', 10_000],
  [3, 'the successor', 4000],
  [6, 'the successor', 15_000],
])(
  'M17e: the leader of %i keeps its term when a proxy refuses %s for %i ms',
  async (count, who, ms) => {
    const replicas = await settled(count);
    replicas.block((one) => who === 'every replica' || one === replicas.at(1));
    await replicas.run(ms);
    replicas.block(() => false);
    await replicas.run(8000);
    expect([replicas.gapMs, replicas.overlapMs]).toEqual([0, 0]);
    expect(replicas.all.map(({ node }) => node?.leadership.epoch)).toEqual(Array(count).fill(1));
  },
);

describe.each([3, 6])('when a firewall separates the leader of %i from its successor', (count) => {
  async function separated() {
    const replicas = await settled(count);
    replicas.block((one, other) => one === replicas.at(0) && other === replicas.at(1));
    await replicas.run(10_000);
    return replicas;
  }

  it('W8h: the leader keeps its term, also through later pauses of 1.5 s', async () => {
    const replicas = await separated();
    for (let pauses = 0; pauses < 5; pauses += 1) {
      replicas.at(0).pausedUntil = Date.now() + 1500;
      await replicas.run(4300);
    }
    expect([replicas.gapMs, replicas.overlapMs]).toEqual([0, 0]);
    expect(replicas.all.map(({ node }) => node?.leadership.epoch)).toEqual(Array(count).fill(1));
  });

  it('M21: the successor still takes over within about 3 s of a kill', async () => {
    const replicas = await separated();
    replicas.kill(replicas.at(0));
    await replicas.run(6000);
    // The relays' second of silence (M17), up to a heartbeat until the successor's next probe
    // learns of it, that one's own second, and the batching of roster changes.
    expect(replicas.gapMs).toBeLessThanOrEqual(1000 + 1000 + 1000 + 100);
    expect([replicas.working.length, replicas.overlapMs]).toEqual([1, 0]);
  });
});

describe('a proxy that restarts', () => {
  async function restartProxies(replicas: Replicas, indexes: readonly number[], ms: number) {
    replicas.block((one) => indexes.includes(replicas.all.indexOf(one)));
    await replicas.run(ms);
    replicas.block(() => false);
    await replicas.run(10_000);
  }

  it.each([
    ['the leader of two', 2, [0]],
    ['the follower of two', 2, [1]],
    ['both of two', 2, [0, 1]],
    ['a follower of three', 3, [1]],
  ])('M17e: at %s leaves one job', async (_, count, indexes) => {
    const replicas = await settled(count);
    for (const ms of [500, 700, 900, 1100, 2000, 3000]) await restartProxies(replicas, indexes, ms);
    expect([replicas.gapMs, replicas.overlapMs]).toEqual([0, 0]);
  });

  it('M17e: at a follower of three leaves one job, while the other is being deployed', async () => {
    const replicas = await settled(3);
    void replicas.at(2).node?.leave();
    await replicas.run(1000);
    replicas.kill(replicas.at(2));
    await restartProxies(replicas, [1], 2000);
    expect([replicas.gapMs, replicas.overlapMs]).toEqual([0, 0]);
  });

  describe.each([
    [2000, 'two jobs'],
    [15_000, 'one job'],
  ])('with a minLeaderSuspicionMs of %i', (minLeaderSuspicionMs, outcome) => {
    const outcomeOf = ({ overlapMs }: Replicas) => (overlapMs > 0 ? 'two jobs' : 'one job');

    it.each([3, 6])(`M17f: at the leader of %i runs ${outcome}`, async (count) => {
      const replicas = await settled(count, { minLeaderSuspicionMs });
      for (const ms of [2000, 10_000]) await restartProxies(replicas, [0], ms);
      expect([outcomeOf(replicas), replicas.working.length]).toEqual([outcome, 1]);
    });

    it(`M17f: runs ${outcome} if it exits during the leader's last step`, async () => {
      const replicas = await settled(3, { minLeaderSuspicionMs });
      replicas.lastStepMs = 3000;
      void replicas.at(0).node?.leave();
      await replicas.run(100);
      replicas.block((one) => one === replicas.at(0));
      await replicas.run(18_000);
      expect([outcomeOf(replicas), replicas.working]).toEqual([outcome, [replicas.at(1)]]);
    });
  });
});

it.each([1000, 3000, 5000])(
  'M17f: a replica that starts %i ms into the outage of a proxy does not end the wait',
  async (ms) => {
    const replicas = await settled(3, { minLeaderSuspicionMs: 15_000 });
    void replicas.at(2).node?.leave();
    await replicas.run(1000);
    replicas.kill(replicas.at(2));
    replicas.block((one) => one === replicas.at(0));
    await replicas.run(ms);
    replicas.start(replicas.at(2).url);
    await replicas.run(12_000 - ms);
    replicas.block(() => false);
    await replicas.run(8000);
    expect([replicas.gapMs, replicas.overlapMs]).toEqual([0, 0]);
  },
);

it('M17f: a longer minLeaderSuspicionMs is added to the failover after a kill', async () => {
  const replicas = await settled(3, { minLeaderSuspicionMs: 15_000 });
  replicas.kill(replicas.at(0));
  await replicas.run(20_000);
  expect(replicas.gapMs).toBeGreaterThan(15_000);
  expect(replicas.gapMs).toBeLessThanOrEqual(16_500);
});

describe('a list of URLs', () => {
  const mistakesOf = ({ faults }: Replicas) => faults.filter((text) => /one replica/.test(text));

  it('W8f: reconnects replicas that started while DNS had their addresses swapped', async () => {
    const replicas = new Replicas(2);
    replicas.resolve = (url) => replicas.peers.find((other) => other !== url) as string;
    await replicas.settle();
    replicas.resolve = (url) => url;
    await replicas.run(15_000);
    replicas.block(() => true);
    replicas.block(() => false);
    await replicas.run(30_000);
    expect([replicas.working.length, replicas.overlapMs, mistakesOf(replicas)]).toEqual([1, 0, []]);
  });

  it('W8f: causes no fault in a correct cluster, and restarts are no mistake', async () => {
    const replicas = await settled(3);
    replicas.faults.length = 0;
    await replicas.run(60_000);
    expect(replicas.faults).toEqual([]);
    for (let index = 0; index < 6; index++) {
      replicas.kill(replicas.at(index));
      replicas.start(replicas.at(index).url);
      await replicas.run(3000);
    }
    expect(mistakesOf(replicas)).toEqual([]);
  });

  it.each([2, 3, 4])('W8i: names a load balancer in front of %i as the mistake', async (count) => {
    const replicas = new Replicas(count);
    let turn = 0;
    replicas.peers = ['ws://balancer/?token=hidden'];
    replicas.resolve = () => replicas.all[turn++ % replicas.all.length]?.url ?? '';
    await replicas.settle();
    await replicas.run(20_000);
    expect(mistakesOf(replicas)[0]).toMatch(/ws:\/\/balancer/);
    for (let resets = 0; resets < 10; resets++) {
      replicas.block(() => true);
      replicas.block(() => false);
      await replicas.run(3000);
    }
    expect(mistakesOf(replicas).length).toBeLessThanOrEqual(count);
    expect(replicas.faults.join()).not.toContain('hidden');
  });
});
