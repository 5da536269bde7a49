// The election page's members and sentences, on a network in memory and in virtual time.
import { memory, type Transport } from '@doyen/core';
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { Cluster } from '../src/election/cluster.ts';
import type { Election } from '../src/election/member.ts';
import { newsOf } from '../src/election/news.ts';
import { roleOf } from '../src/election/stage.ts';

const TICK_MS = 200;

/** While this is set, members that join reach nobody, as if their links had not opened. */
let isHoldingBack = false;
const delayedStarts: (() => void)[] = [];

vi.mock('@doyen/webrtc', () => ({
  webrtc(): Transport {
    const transport = memory();
    const start = transport.start.bind(transport);
    if (isHoldingBack) transport.start = (...args) => void delayedStarts.push(() => start(...args));
    return transport;
  },
}));

function openLinks(): void {
  isHoldingBack = false;
  for (const start of delayedStarts.splice(0)) start();
}

beforeEach(() => {
  isHoldingBack = false;
  delayedStarts.length = 0;
  vi.useFakeTimers();
  vi.stubGlobal('location', { href: 'http://localhost/' });
  return () => {
    vi.useRealTimers();
    vi.unstubAllGlobals();
  };
});

function start(election: Election) {
  const cluster = new Cluster({ election, hasFence: false });
  onTestFinished(() => cluster.close());

  /** Returns every sentence that the page shows in this time. */
  async function run(ms: number, isDone = () => false): Promise<string> {
    const sentences = new Set<string>();
    for (let elapsed = 0; elapsed < ms && !isDone(); elapsed += TICK_MS) {
      await vi.advanceTimersByTimeAsync(TICK_MS);
      cluster.tick();
      sentences.add(newsOf(cluster).sentence);
    }
    return [...sentences].join('\n');
  }

  return { cluster, run, settle: () => run(60_000, () => cluster.isSettled) };
}

test.each([
  ['oldest', 'Ada is back and follows'],
  ['highest', 'Eve is back and leads again'],
  ['quorum', 'is back and follows'],
] as const)(
  '%s: a restarted member writes nothing until it has met the others',
  async (election, outcome) => {
    const { cluster, run, settle } = start(election);
    await settle();
    cluster.inject('crash');
    isHoldingBack = true;
    await run(30_000, () => Boolean(cluster.incident?.endedAt));

    expect(await run(20_000)).toMatch(/^\w+ took over .* crashed\.$/);
    expect(cluster.members.map(roleOf).filter((role) => role === 'leader')).toHaveLength(1);

    openLinks();
    await settle();
    await run(3000);
    expect(newsOf(cluster).sentence).toContain(outcome);
    expect([cluster.isSettled, cluster.log.totals.stale]).toEqual([true, 0]);
  },
);

test('a quorum that cannot elect a leader says so, until it has one', async () => {
  isHoldingBack = true;
  const { cluster, run, settle } = start('quorum');
  await run(30_000);
  expect(newsOf(cluster).sentence).toContain('cannot elect a leader');

  openLinks();
  await settle();
  await run(1000);
  expect(newsOf(cluster).sentence).toContain('is the leader');
});

test('the smaller side of a split has no leader, which is not reported as a problem', async () => {
  const { cluster, run, settle } = start('quorum');
  await settle();
  cluster.inject('split');
  const during = await run(40_000);
  cluster.end();
  expect(during + (await settle())).not.toContain('cannot elect');
});

test('members that have never met are not shown as leaders', async () => {
  isHoldingBack = true;
  const { cluster, run } = start('oldest');
  await run(40_000);
  expect(cluster.members.map(roleOf)).toEqual(Array(5).fill('alone'));
});
