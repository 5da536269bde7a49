import { expect, it } from 'vitest';
import { join } from '../../../src/engines/tabs/index.ts';
import { type SimulateOptions, simulate } from '../../../src/testing/simulator/simulate.ts';

/** Blocks the first tab and returns how long the second one takes to replace it. */
async function failoverMs(options: Partial<SimulateOptions>): Promise<number> {
  const sim = simulate({ engine: 'tabs', seed: 1, nodes: 2, jitter: false, ...options });
  await sim.run(5000);
  sim.pause('n1');
  const elapsedMs = await sim.runUntil(() => sim.node('n2').leadership.isSelf);
  sim.resume('n1');
  expect(sim.node('n1').leadership.isSelf).toBe(false);
  return elapsedMs;
}

it.each([1000, 20_000])('B7: a hung leader is replaced after hangTimeoutMs: %i', async (ms) => {
  expect(Math.abs((await failoverMs({ hangTimeoutMs: ms })) - ms)).toBeLessThan(600);
});

it("B7: a follower honors the leader's longer hangTimeoutMs", async () => {
  const nodes = [{ id: 'n1', hangTimeoutMs: 10_000 }, 'n2'];
  expect(await failoverMs({ nodes })).toBeGreaterThan(9000);
});

it('B7: join() rejects a hangTimeoutMs below one second', async () => {
  await expect(join({ cluster: 'c', hangTimeoutMs: 5 })).rejects.toThrow(
    'join(): hangTimeoutMs must be an integer, 1000 or more, got 5',
  );
});
