import { expect, it, vi } from 'vitest';
import { settled } from '../../../../test-support/simulated-cluster.ts';
import { setDeadline } from '../../src/base/within.ts';

const DEADLINE_MS = 4000;

async function start() {
  const sim = await settled({ nodes: 1 });
  const onExpired = vi.fn();
  const cancel = setDeadline(onExpired, DEADLINE_MS, sim.node('n1').engine.platform);
  const untilExpired = () => sim.runUntil(() => onExpired.mock.calls.length > 0, LONG);
  return { sim, onExpired, cancel, untilExpired };
}

const LONG = { withinMs: 600_000 };

it('B11: a deadline expires on time, and only once', async () => {
  const { sim, onExpired, untilExpired } = await start();
  expect(await untilExpired()).toBeCloseTo(DEADLINE_MS, -1);
  await sim.run(60_000);
  expect(onExpired).toHaveBeenCalledOnce();
});

it.each([0, 1500, 3900])('B11: a deadline can be canceled after %d ms', async (ms) => {
  const { sim, onExpired, cancel } = await start();
  await sim.run(ms);
  cancel();
  await sim.run(60_000);
  expect(onExpired).not.toHaveBeenCalled();
});

it.each([
  { atMs: 10, pauseMs: 60_000, leftMs: 3000 },
  // This pause ends before the whole deadline is due, so a single timer would not even be late.
  { atMs: 10, pauseMs: 3980, leftMs: 3000 },
  { atMs: 2500, pauseMs: 60_000, leftMs: 1000 },
  { atMs: 3900, pauseMs: 60_000, leftMs: 1000 },
])('B11: a pause of $pauseMs ms after $atMs ms leaves $leftMs ms', async (pause) => {
  const { sim, untilExpired } = await start();
  await sim.run(pause.atMs);
  sim.pause('n1');
  await sim.run(pause.pauseMs);
  sim.resume('n1');
  expect(await untilExpired()).toBeCloseTo(pause.leftMs, -1);
});

it('B11: a deadline is on time in a hidden page that has the timer worker', async () => {
  const { sim, untilExpired } = await start();
  sim.throttle('n1', 60_000, { hasTimerWorker: true });
  expect(await untilExpired()).toBeCloseTo(DEADLINE_MS, -1);
});

it('B11: a deadline expires even if every timer is late', async () => {
  const { sim, untilExpired } = await start();
  sim.throttle('n1', 60_000);
  expect(await untilExpired()).toBeLessThanOrEqual(5 * 60_000);
});

it('B11: a step that was late sets the next one from a new task, which can be canceled too', () => {
  const [alarms, tasks]: [(() => void)[], (() => void)[]] = [[], []];
  let now = 0;
  const cancel = setDeadline(vi.fn(), DEADLINE_MS, {
    now: () => now,
    alarm: (callback) => {
      alarms.push(callback);
      return vi.fn();
    },
    nextTask: (task) => void tasks.push(task),
  });

  now = 2000;
  alarms.shift()?.();
  expect([alarms.length, tasks.length]).toEqual([0, 1]);
  cancel();
  tasks.shift()?.();
  expect(alarms).toEqual([]);
});
