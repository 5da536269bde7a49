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

/** Every 50 ms of the interval between two heartbeats. */
const PHASES_MS = Array.from({ length: 18 }, (_, index) => 50 * index);

/** Three hidden tabs with timer workers, `phaseMs` later than in another run. `n1` leads. */
async function startHidden(phaseMs: number) {
  const sim = simulate({ engine: 'tabs', seed: 1, nodes: 3, jitter: false });
  for (const id of sim.ids) sim.throttle(id, 60_000, { hasTimerWorker: true });
  await sim.run(5000 + phaseMs);
  return sim;
}

it('B7: a stall of 2.5 s never moves leadership, whenever it begins', async () => {
  for (const phaseMs of PHASES_MS) {
    const sim = await startHidden(phaseMs);
    sim.pause('n1');
    await sim.run(2500);
    sim.resume('n1');
    await sim.run(2000);
    expect(sim.node('n1').leadership.isSelf, `at ${phaseMs} ms`).toBe(true);
  }
});

it('B7, B7a: nor does it after a message from one tab has shifted the heartbeats', async () => {
  for (const phaseMs of PHASES_MS) {
    for (const quietMs of [400, 700, 1000, 1300]) {
      const sim = await startHidden(phaseMs);
      sim.node('n1').channel('c');
      // Each of these makes the leader send its heartbeat early, if one is almost due.
      for (let count = 0; count < 8; count += 1) {
        await sim.run(820);
        sim.node('n3').channel('c').send('n1', new Uint8Array(1));
      }

      await sim.run(quietMs);
      sim.pause('n1');
      await sim.run(2500);
      sim.resume('n1');
      await sim.run(1000);
      expect(sim.node('n1').leadership.isSelf, `at ${phaseMs} + ${quietMs} ms`).toBe(true);
    }
  }
});

it.each([
  { hung: ['n1'], successor: 'n2', meanMs: 3050 },
  { hung: ['n1', 'n2'], successor: 'n3', meanMs: 3550 },
])('B7: if $hung hang, $successor leads after $meanMs ms on average', async (story) => {
  const timesMs: number[] = [];
  for (const phaseMs of PHASES_MS) {
    const sim = await startHidden(phaseMs);
    for (const id of story.hung) sim.pause(id);
    timesMs.push(await sim.runUntil(() => sim.node(story.successor).leadership.isSelf));
  }

  // The steal itself takes a few round trips to the browser.
  const meanMs = timesMs.reduce((sum, ms) => sum + ms) / timesMs.length;
  expect(meanMs - story.meanMs).toSatisfy((lateMs: number) => lateMs >= 0 && lateMs < 100);
  expect(Math.max(...timesMs)).toBeLessThan(story.meanMs + 550);
});

it('B7: a hidden tab without a timer worker does not take its wait for a stall', async () => {
  for (let phaseMs = 0; phaseMs < 1000; phaseMs += 50) {
    const sim = simulate({ engine: 'tabs', seed: 1, nodes: 2, jitter: false });
    sim.throttle('n1', 1000);
    sim.throttle('n2', 1000, { phaseMs });
    await sim.run(5500);
    sim.pause('n1');
    const elapsedMs = await sim.runUntil(() => sim.node('n2').leadership.isSelf);
    expect(elapsedMs, `at ${phaseMs} ms`).toBeLessThan(4600);
  }
});

it("B7: a deposed leader's last heartbeat does not delay replacing its hung successor", async () => {
  const sim = await startHidden(0);
  sim.pause('n1');
  await sim.runUntil(() => sim.node('n3').leadership.current?.id === 'n2');
  sim.pause('n2');

  // The successor is allowed twice as long (B7d).
  await sim.run(6000);
  sim.resume('n1');
  await sim.run(1500);

  expect(sim.node('n3').leadership.isSelf).toBe(true);
});

it('B7: join() rejects a hangTimeoutMs below one second', async () => {
  await expect(join({ cluster: 'c', hangTimeoutMs: 5 })).rejects.toThrow(
    'join(): hangTimeoutMs must be an integer, 1000 or more, got 5',
  );
});
