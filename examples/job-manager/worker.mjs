// A worker is a cluster member that acts as the job manager while it is the leader.
import { join, quorum } from '@doyen/core';
import { FencedError } from '@doyen/core/fence';
import { fileStore } from '@doyen/core/store';
import { BEGINNING, CLUSTER, nextStep, STEPS } from './job.mjs';

/**
 * Joins the cluster and runs the job whenever this node is the leader.
 *
 * @param {object} options
 * @param {string} options.id
 * @param {string[]} options.voters - All voter IDs. Must be the same on every worker.
 * @param {string} options.voteFile - Where this voter persists its votes.
 * @param {import('@doyen/core').Transport} options.transport
 * @param {import('./checkpoints.mjs').Checkpoints} options.checkpoints
 * @param {(report: object) => void} options.emit - Receives progress events.
 */
export async function startWorker({ id, voters, voteFile, transport, checkpoints, emit }) {
  const node = await join({
    cluster: CLUSTER,
    id,
    transport,
    election: quorum({ voters }),
    store: fileStore(voteFile),
  });
  node.leadership.addEventListener('change', ({ leader, epoch }) => {
    emit({ type: 'leader', leader: leader?.id ?? null, epoch });
  });
  // Without a listener, Doyen logs each fault. `manage()` reports a rejected write itself.
  node.addEventListener('fault', ({ code, message, cause }) => {
    if (!(cause instanceof FencedError)) emit({ type: 'fault', code, message });
  });

  // `lead()` opens the fence before each run, which blocks writes from older terms. If the store is
  // down, the run throws, and the next one resumes from the last checkpoint.
  const finished = node.leadership.lead((term) => manage(term, { id, checkpoints, emit }), {
    fences: [checkpoints.fence],
  });
  return { node, finished };
}

/** One run of the job. */
async function manage(term, { id, checkpoints, emit }) {
  const { epoch, signal, token } = term;
  signal.onabort = () => {
    const { code } = signal.reason;
    emit({ type: code === 'work-failed' ? 'failed' : 'lost', epoch, reason: code });
  };
  // The fence is open, so in-flight writes from older terms cannot invalidate this read.
  let checkpoint = (await checkpoints.read()) ?? BEGINNING;
  emit({ type: 'manages', epoch, step: checkpoint.step });
  while (checkpoint.step < STEPS) {
    const done = await nextStep(checkpoint, signal);
    checkpoint = { ...done, by: id, epoch };
    // No abort signal here: an in-flight write cannot be recalled, and only the response shows
    // whether it took effect.
    await checkpoints.write(token, checkpoint).catch((error) => {
      if (error instanceof FencedError) emit({ type: 'refused', epoch, ...refusalOf(error, done) });
      throw error;
    });
    emit({ type: 'step', epoch, step: checkpoint.step });
  }
  emit({ type: 'finished', epoch });
}

function refusalOf({ verdict, highestEpoch }, { step }) {
  return { step, verdict, highestEpoch };
}
