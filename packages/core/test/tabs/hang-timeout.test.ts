import { expect, it, vi } from 'vitest';
import { join } from '../../src/engines/tabs/index.ts';
import { Peer } from '../../src/engines/tabs/peer.ts';
import { type SimulateOptions, simulate } from '../../src/testing/simulator/simulate.ts';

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

it('B7: ten idle tabs exchange fewer than 20 messages a second', async () => {
  const sim = simulate({ engine: 'tabs', seed: 1, nodes: 10 });
  await sim.run(5000);
  const post = vi.spyOn(Peer.prototype, 'post');
  await sim.run(60_000);
  const perSecond = post.mock.calls.length / 60;
  post.mockRestore();
  expect(perSecond).toBeGreaterThan(9);
  expect(perSecond).toBeLessThan(20);
});
