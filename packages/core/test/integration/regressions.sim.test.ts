import { describe, expect, it } from 'vitest';
import { runSchedule } from '../../../../test-support/fault-schedules/schedule-run.ts';
import { perform } from '../../../../test-support/fault-schedules/script.ts';
import { simulate } from '../../src/testing/simulator/simulate.ts';
import { TIMEOUT_MS } from './failures.ts';

// Minimized schedules from past random fault failures.

describe('regressions', () => {
  // A member that missed a replacement reintroduced the old instance. The others treated it as live
  // and rejected the new instance as a duplicate.

  it('M1: a node that slept through a replacement does not fail the new instance', async () => {
    await play(7, ['run 4708', 'pause n1', 'restart n2', 'run 2984', 'resume n1']);
  });

  it('M1: a page that was frozen through a replacement does not fail the new instance', async () => {
    await play(1, ['run 1493', 'crash n1', 'freeze n3', 'restart n2', 'run 3959', 'calm']);
  });

  it('M1: a replacement during a partition survives the merge', async () => {
    await play(3, ['run 595', 'partition n2 n4 | n1 n3 n5', 'restart n2', 'run 8044', 'calm']);
  });

  it('M1, M7: a node that leaves during a partition and restarts is not a duplicate', async () => {
    const cut = ['run 1116', 'partition n2 n5 | n1 n3 n4', 'leave n3', 'run 4383'];
    await play(36, [...cut, 'restart n3', 'calm']);
  });
});

/**
 * These seeds were found before the following faults existed, which would change their schedules.
 */
const without = ['tiebreaker', 'hint', 'slow'] as const;

it.each([
  ['abandons a leader', { seed: 10_000_613, nodes: 16, forMs: 90_000 }],
  ['evicts a member', { seed: 50_000_015, nodes: 10, forMs: 180_000 }],
])(
  'M5, M16: no node %s that it has just heard from',
  { timeout: TIMEOUT_MS },
  async (_, options) => {
    expect((await runSchedule({ ...options, without })).error).toBeNull();
  },
);

it("E6, M1: a replaced instance's last claim counts even if it arrives late", async () => {
  expect((await runSchedule({ seed: 1453, nodes: 3, forMs: 60_000, without })).error).toBeNull();
});

it('M18: stale gossip from a waking node does not let a dead instance replace its successor', async () => {
  expect((await runSchedule({ seed: 5326, nodes: 4, forMs: 60_000, without })).error).toBeNull();
});

it.each([
  ['B5: tabs elect a leader once a slow disk recovers', { seed: 4_662_829, nodes: 8, tabs: true }],
  ['Q1: a lone voter leads once its store recovers', { seed: 1_998_383, nodes: 1, voting: true }],
  ['Q1: the same, after other faults', { seed: 1_998_402, nodes: 1, voting: true }],
])('%s', async (_, options) => {
  expect(
    (await runSchedule({ ...options, forMs: 60_000, without: [...without, 'swap'] })).error,
  ).toBeNull();
});

it('Q6c, J4: a quorum elects one of its up-to-date voters although they keep blocking', async () => {
  const { error } = await runSchedule({ seed: 5_331_141, nodes: 5, voting: true, forMs: 60_000 });
  expect(error).toBeNull();
});

it('Q0d, Q15: a store that is lost during bootstrap is named, and a new cluster works', async () => {
  const script = [
    'start seed=26655771 latency=5-30 jitter=on quorum=n1,n2,n3 n1 n2 n3',
    // n2 has stored the first configuration, which has yet to reach n3.
    ...['run 119', 'restart n2 amnesia', 'settle'],
  ];
  const { error, trace } = await runSchedule({ seed: 1, nodes: 3, forMs: 0, script });
  expect(error).toBeNull();
  expect(trace).toContain('Restarted with an empty store: n2');
});

/** Runs a script on five nodes and checks that they converge. */
async function play(seed: number, script: readonly string[]): Promise<void> {
  const sim = simulate({ seed, nodes: 5 });
  for (const line of [...script, 'expect within=30000']) await perform(sim, line);
  for (const id of sim.running) expect(sim.node(id).state).not.toBe('failed');
}
