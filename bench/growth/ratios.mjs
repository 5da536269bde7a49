// @ts-check
import { median, row, table } from '../statistics.mjs';

/** @typedef {{ isSmoke: boolean }} Options */

/**
 * @typedef {object} Comparison
 * @property {string} name - The feature, and the size or shape of its data.
 * @property {() => Promise<number>} bare - Returns the milliseconds of one run without Doyen.
 * @property {() => Promise<number>} doyen - The same with Doyen.
 */

/**
 * Prints a table of medians. The two sides take turns, so that a busy spell affects both.
 *
 * @param {string} title
 * @param {Iterable<Comparison> | AsyncIterable<Comparison>} comparisons
 * @param {Options} options
 */
export async function printRatios(title, comparisons, { isSmoke }) {
  console.log(`\n### ${title}\n`);
  table(['', 'bare, CPU ms', 'Doyen, CPU ms', 'ratio'], []);

  for await (const { name, bare, doyen } of comparisons) {
    const [bareMs, doyenMs] = /** @type {[number[], number[]]} */ ([[], []]);
    for (let turn = 0; turn < (isSmoke ? 1 : RUNS); turn += 1) {
      bareMs.push(await bare());
      doyenMs.push(await doyen());
    }
    const [without, withDoyen] = [median(bareMs), median(doyenMs)];
    const ratio = without > 0 ? `${(withDoyen / without).toFixed(1)} ×` : 'too short to tell';
    row([name, without.toFixed(1), withDoyen.toFixed(1), ratio]);
  }
}

/**
 * Returns the CPU time that this process uses while `work` runs, in all of its threads.
 *
 * @param {() => unknown} work
 */
export async function cpuMs(work) {
  const before = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000;
}

/**
 * Returns a usual size and ten times that, or only a tiny one for a smoke run.
 *
 * @param {number} usual
 * @param {Options} options
 * @returns {[number, ...number[]]}
 */
export function sizesOf(usual, { isSmoke }) {
  return isSmoke ? [Math.ceil(usual / 100)] : [usual, 10 * usual];
}

const RUNS = 5;
