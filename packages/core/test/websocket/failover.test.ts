import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { seededRandom } from '../../src/testing/simulator/sim-random.ts';
import { ERRORS, Replicas } from './replicas.ts';

beforeEach(() => {
  vi.useFakeTimers();
  // Its messages would arrive in real time.
  vi.stubGlobal('MessageChannel', undefined);
  const random = seededRandom(1, 0);
  vi.spyOn(Math, 'random').mockImplementation(random);
  // A node takes its id and the phase of its heartbeats from here, and the times depend on both.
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

async function settled(count: number): Promise<Replicas> {
  const replicas = new Replicas(count);
  await replicas.settle();
  expect(replicas.working).toEqual([replicas.at(0)]);
  return replicas;
}

describe('a killed leader', () => {
  it.each([
    [2, 1],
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

  it('M17e: is replaced within 1.5 s each time, down to the last replica', async () => {
    const replicas = await settled(4);
    for (const replica of replicas.all.slice(0, 3)) {
      replicas.kill(replica);
      await replicas.run(2000);
    }
    expect(replicas.gapMs).toBeLessThanOrEqual(1500);
    expect([replicas.working, replicas.overlapMs]).toEqual([[replicas.at(3)], 0]);
  });

  it.each([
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
    const replicas = await settled(3);
    replicas.block((one, other) => one === replicas.at(0) && other === replicas.at(1));
    await replicas.run(8000);
    replicas.block(() => false);
    await replicas.run(5000);
    // The longest delays.
    vi.spyOn(Math, 'random').mockReturnValue(0.99);
    // The third replica goes first, because its redial would report the leader for both (M21).
    for (const index of [2, 0]) {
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

  it('M21: the successor still takes over within 2.5 s of a kill', async () => {
    const replicas = await separated();
    replicas.kill(replicas.at(0));
    await replicas.run(6000);
    expect(replicas.gapMs).toBeLessThanOrEqual(2500);
    expect([replicas.working.length, replicas.overlapMs]).toEqual([1, 0]);
  });
});
