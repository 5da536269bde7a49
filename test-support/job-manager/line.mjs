/** Formats a report, or returns `undefined` if it should not be printed. */
export function lineOf(report) {
  return TEXTS[report.type]?.(report);
}

const TEXTS = {
  // Servers.
  listening: () => 'is listening',
  denied: ({ status, highestEpoch }) =>
    `answers ${status} Precondition Failed, Doyen-Fence-High: ${highestEpoch}`,
  // Workers.
  joined: () => 'has joined',
  leader: ({ by, leader, epoch }) => {
    if (leader === by) return undefined;
    return leader ? `follows ${leader}, epoch ${epoch}` : 'has no leader';
  },
  manages: ({ epoch, step }) => `is the job manager, epoch ${epoch}: resumes after step ${step}`,
  step: ({ epoch, step }) => `step ${step}, epoch ${epoch}`,
  refused: ({ epoch, step, verdict, highestEpoch }) =>
    `fails to write step ${step}, epoch ${epoch}: ${verdict}, the fence is at epoch ${highestEpoch}`,
  lost: ({ epoch, reason }) => `is no longer the job manager, epoch ${epoch}: ${reason}`,
  finished: ({ epoch }) => `has finished the job, epoch ${epoch}`,
  fault: ({ code, message }) => `reports ${code}: ${message}`,
  // Injected network faults.
  held: ({ from }) => `delays a write from ${from} to the store`,
  cut: ({ one, others }) => `is partitioned between ${one} and ${others.join(', ')}`,
  freed: ({ from }) => `delivers the late write from ${from}`,
  healed: ({ one, others }) => `is restored between ${one} and ${others.join(', ')}`,
};
