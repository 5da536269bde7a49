// The job is a hash chain, so a lost, repeated or reordered step changes the final result.
import { createHash } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';

/** The fence only accepts tokens from this cluster. */
export const CLUSTER = 'job-manager';

export const STEPS = 24;
/** Slow enough to interrupt the job, and fast enough to watch it finish. */
const STEP_MS = 250;

/**
 * Everything the next manager needs to resume the job.
 *
 * @typedef {object} Checkpoint
 * @property {number} step - The last completed step.
 * @property {string} result - That step's result.
 * @property {string} [by] - The ID of the node that ran it.
 * @property {number} [epoch] - The epoch in which it ran.
 */

/** @type {Checkpoint} */
export const BEGINNING = { step: 0, result: '' };

/** Runs the next step. Rejects without side effects if `signal` aborts. */
export async function nextStep({ step, result }, signal) {
  await sleep(STEP_MS, undefined, { signal });
  return { step: step + 1, result: resultOf(step + 1, result) };
}

/** Returns the expected final result, regardless of failovers. */
export function lastResult() {
  let { result } = BEGINNING;
  for (let step = 1; step <= STEPS; step += 1) result = resultOf(step, result);
  return result;
}

/** Computes a step's result from the previous one. */
export function resultOf(step, before) {
  return createHash('sha256').update(`${step} ${before}`).digest('hex');
}
