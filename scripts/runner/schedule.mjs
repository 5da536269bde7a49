// Decides when each suite runs, and when it counts as hung.
import { availableParallelism } from 'node:os';
import { inspect } from 'node:util';

/** @typedef {import('./suites.mjs').Suite} Suite */

/** Several times as long as the slowest test takes. */
const MAX_SILENCE_MS = 300_000;
/** Several times as long as the slowest suite takes. It ends one that hangs but keeps printing. */
const MAX_TOTAL_MS = 3_600_000;

/**
 * Runs the CPU-bound suites, and only then those with real deadlines, which would otherwise miss
 * them whenever a simulation took the processor.
 *
 * In each phase, suites start in order as soon as they fit. Together they may ask for one core more
 * than there are, because every suite also waits. A suite that asks for more than that runs alone.
 *
 * @template {Pick<Suite, 'workers' | 'cores' | 'isRealTime'>} Task
 * @param {Task[]} suites
 * @param {(suite: Task) => Promise<void>} run
 * @param {number} availableCores
 */
export async function schedule(suites, run, availableCores = availableParallelism()) {
  const capacity = availableCores + 1;
  const costOf = ({ workers = 1, cores = workers }) => Math.min(cores, capacity);

  for (const phase of [false, true]) {
    const waiting = suites.filter(({ isRealTime = false }) => isRealTime === phase);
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
 * How long a suite may print nothing, and how long it may run, before it counts as hung.
 *
 * @param {Pick<Suite, 'isRandomized'>} suite
 */
export function limitsOf({ isRandomized }) {
  const schedules = isRandomized ? factor('DOYEN_SCHEDULES') : 1;
  // A longer delay overflows setTimeout(), which then fires immediately.
  const scale = (ms) => Math.min(ms * schedules * factor('DOYEN_PATIENCE'), 2 ** 31 - 1);
  return { maxSilenceMs: scale(MAX_SILENCE_MS), limitMs: scale(MAX_TOTAL_MS) };
}

function factor(variable) {
  const text = process.env[variable] || '1';
  if (Number(text) >= 1) return Number(text);
  throw new RangeError(`${variable} must be a number of at least 1, got ${inspect(text)}.`);
}
