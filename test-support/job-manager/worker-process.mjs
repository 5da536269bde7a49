// Runs the example's worker in a child process, with fault injection around its transport.

import { openCheckpoints } from '../../examples/job-manager/checkpoints.mjs';
import { createTransport } from '../../examples/job-manager/transport.mjs';
import { startWorker } from '../../examples/job-manager/worker.mjs';
import { faults } from '../../packages/core/dist/testing/index.js';

const { id, voters, voteFile, signaling, store } = JSON.parse(process.argv[2]);
const emit = (report) => process.connected && process.send(report);

const transport = faults(createTransport(signaling));
const checkpoints = await openCheckpoints(store);
const { node, finished } = await startWorker({
  id,
  voters,
  voteFile,
  transport,
  checkpoints,
  emit,
});

/** Commands that the parent process can send. */
const orders = {
  cut: (members) => members.map((member) => transport.cut(member)),
  heal: (members) => members.map((member) => transport.join(member)),
  leave: () => node.leave(),
};
process.on('message', ({ order, members }) => orders[order](members));
process.once('disconnect', () => process.exit());

await node.ready();
emit({ type: 'joined' });
await finished;
// `finished` resolves before the links have closed.
await node.leave();
process.exit();
