// Decides when each suite runs, and for how long it may.
import { availableParallelism } from 'node:os';
import { inspect } from 'node:util';

/** @typedef {import('./suites.mjs').Suite} Suite */

const CORES = availableParallelism();
/** Installing, starting and other load on the machine weigh most on short suites. */
const SLACK_S = 60;

/**
 * Runs the CPU-bound suites, and only then those with real deadlines, which would otherwise miss
 * them whenever a simulation took the processor.
 *
 * In each phase the longest suites start first. Their `workers` add up to at most `cores`, or one
 * more for real-time suites, which also wait. A suite with more workers than that runs alone.
 *
 * @template {Pick<Suite, 'seconds' | 'workers' | 'isRealTime'>} Task
 * @param {Task[]} suites
 * @param {(suite: Task) => Promise<void>} run
 * @param {number} cores
 */
export async function schedule(suites, run, cores = CORES) {
  for (const phase of [false, true]) {
    const capacity = capacityOf(phase, cores);
    const costOf = ({ workers = 1 }) => Math.min(workers, capacity);
    const waiting = suites.filter(({ isRealTime = false }) => isRealTime === phase);
    waiting.sort((a, b) => b.seconds - a.seconds);
    const running = new Set();
    let free = capacity;
    while (waiting.length + running.size > 0) {
      const index = waiting.findIndex((suite) => costOf(suite) <= free);
      if (index < 0) {
        await Promise.race(running);
        continue;
      }
      const [suite] = waiting.splice(index, 1);
      free -= costOf(suite);
      const ended = run(suite).finally(() => {
        free += costOf(suite);
        running.delete(ended);
      });
      running.add(ended);
    }
  }
}

/**
 * Estimates how long {@link schedule} takes. A phase lasts at least as long as its longest suite,
 * its total work divided among the workers, and those of its suites that cannot overlap.
 *
 * @param {Pick<Suite, 'seconds' | 'workers' | 'isRealTime'>[]} suites
 * @param {number} cores
 */
export function estimateSeconds(suites, cores = CORES) {
  let total = 0;
  for (const phase of [false, true]) {
    const capacity = capacityOf(phase, cores);
    let longest = 0;
    let work = 0;
    let sequential = 0;
    for (const { seconds, workers = 1, isRealTime = false } of suites) {
      if (isRealTime !== phase) continue;
      longest = Math.max(longest, seconds);
      work += seconds * Math.min(workers, capacity);
      if (workers > capacity / 2) sequential += seconds;
    }
    total += Math.max(longest, work / capacity, sequential);
  }
  return total;
}

/**
 * The time after which a suite counts as hung: twice its usual time on two cores, plus a minute.
 *
 * @param {Pick<Suite, 'seconds' | 'isRandomized'>} suite
 */
export function limitMs({ seconds, isRandomized }) {
  const schedules = isRandomized ? factor('DOYEN_SCHEDULES') : 1;
  const slowdown = factor('DOYEN_PATIENCE') * Math.max(1, 2 / CORES);
  // A longer delay overflows setTimeout(), which then fires immediately.
  return Math.min((2 * seconds * schedules + SLACK_S) * slowdown * 1000, 2 ** 31 - 1);
}

function capacityOf(isRealTime, cores) {
  // A third busy process on two cores gains nothing, and brings every test 50% closer to its
  // timeout.
  return isRealTime ? cores + 1 : cores;
}

function factor(variable) {
  const text = process.env[variable] || '1';
  if (Number(text) >= 1) return Number(text);
  throw new RangeError(`${variable} must be a number of at least 1, got ${inspect(text)}.`);
}
