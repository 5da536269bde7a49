import { lastResult, STEPS } from '../../examples/job-manager/job.mjs';

/**
 * @typedef {object} Facts
 * @property {import('./processes.mjs').Report} before the old manager's last step
 * @property {import('./processes.mjs').Report} after the new manager's first report
 * @property {import('../../examples/job-manager/job.mjs').Checkpoint[]} journal accepted
 * checkpoints, oldest first
 * @property {import('./processes.mjs').Report[]} reports
 */

/** Lists the failed checks. @param {Facts} facts */
export function problemsOf({ before, after, journal, reports }) {
  const problems = [];
  for (let step = 1; step <= STEPS; step += 1) {
    const entries = journal.filter((entry) => entry.step === step);
    if (entries.length === 0) problems.push(`step ${step} was lost`);
    if (entries.length > 1)
      problems.push(`step ${step} was repeated: ${entries.map(termOf).join(', ')}`);
  }
  if (journal.at(-1)?.result !== lastResult()) problems.push('the last result is wrong');
  for (const [index, entry] of journal.entries()) {
    const earlier = journal[index - 1];
    if (!earlier || earlier.epoch <= entry.epoch) continue;
    problems.push(`${termOf(entry)} wrote after ${termOf(earlier)}`);
  }
  if (after.step !== before.step) {
    problems.push(`${termOf(after)} resumed after step ${after.step} instead of ${before.step}`);
  }
  const isLate = ({ epoch, highestEpoch }) => epoch === before.epoch && highestEpoch >= after.epoch;
  if (!refusalsOf(reports).some(isLate))
    problems.push(`no write from ${termOf(before)} was refused`);
  return problems;
}

/** Summarizes the run. @param {Facts} facts */
export function summaryOf({ before, journal, reports }) {
  const refusals = refusalsOf(reports).map(
    ({ by, epoch, step, highestEpoch }) =>
      `step ${step} of ${by}, epoch ${epoch}: the fence was at ${highestEpoch}`,
  );
  const terms = reports.filter(({ type }) => type === 'manages').map(termOf);
  const last = reports.findLast(({ by, type }) => by === before.by && type === 'leader');
  return [
    `Steps    ${journal.length} written of ${STEPS}: ${shiftsOf(journal).join(', ')}`,
    `Refused  ${refusals.length} late: ${refusals.join('; ') || 'none'}`,
    `Epochs   ${terms.join(', ')}`,
    `Healed   ${before.by} follows ${last.leader}, epoch ${last.epoch}`,
  ];
}

function refusalsOf(reports) {
  return reports.filter(({ type }) => type === 'refused');
}

/** Groups consecutive steps by writer. */
function shiftsOf(journal) {
  const shifts = [];
  for (const entry of journal) {
    const shift = shifts.at(-1);
    if (shift?.by === entry.by && shift.last + 1 === entry.step) shift.last = entry.step;
    else shifts.push({ ...entry, first: entry.step, last: entry.step });
  }
  return shifts.map(({ first, last, ...term }) => {
    return `${first === last ? first : `${first}–${last}`} by ${termOf(term)}`;
  });
}

/** @param {{ by?: string, epoch?: number }} entry */
function termOf({ by, epoch }) {
  return `${by} (epoch ${epoch})`;
}
