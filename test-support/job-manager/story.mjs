import { Deployment } from './deployment.mjs';
import { lineOf } from './line.mjs';
import { play } from './plot.mjs';
import { problemsOf, summaryOf } from './verdict.mjs';

/** More than twice the usual duration, to allow for a loaded machine. */
const LIMIT_MS = 60_000;

/**
 * Runs the story, prints its events, and returns whether all checks passed.
 *
 * @param {object} options
 * @param {number} options.workerCount
 * @param {boolean} options.isRedis - Whether to store checkpoints in Redis.
 * @param {boolean} options.isFenced - Whether the store checks fencing tokens.
 */
export async function runStory({ workerCount, isRedis, isFenced }) {
  const printer = new Printer();
  const deployment = new Deployment({ workerCount, listener: (report) => printer.print(report) });
  const limit = setTimeout(
    () => deployment.processes.fail(`timed out after ${LIMIT_MS / 1000} s`),
    LIMIT_MS,
  );
  try {
    await deployment.start({ isRedis, isFenced });
    const managers = await play(deployment);
    printer.isDone = true;
    return conclude({
      ...managers,
      journal: await deployment.journal(),
      reports: deployment.processes.reports,
    });
  } catch (error) {
    console.error(`\n${error.message}`);
    return false;
  } finally {
    clearTimeout(limit);
    printer.isDone = true;
    await deployment.close();
  }
}

function conclude(facts) {
  const problems = problemsOf(facts);
  console.log(`\n${summaryOf(facts).join('\n')}\n`);
  if (problems.length === 0) console.log('All checks passed.');
  else for (const problem of problems) console.log(`Check failed: ${problem}.`);
  return problems.length === 0;
}

/** Prints reports until the story ends. */
class Printer {
  isDone = false;
  #startedAt = performance.now();

  print(report) {
    const line = lineOf(report);
    if (this.isDone || line === undefined) return;
    const seconds = ((performance.now() - this.#startedAt) / 1000).toFixed(1);
    console.log(`${seconds.padStart(5)} s  ${report.by.padEnd(10)} ${line}`);
  }
}
