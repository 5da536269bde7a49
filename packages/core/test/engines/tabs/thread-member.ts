/** Runs a member in a worker thread, which reports each leader and leaves on any message. */
import { parentPort, workerData } from 'node:worker_threads';
import { join } from '../../../src/index.ts';
import { broadcastChannel } from '../../../src/transport/index.ts';

const node = await join({ ...workerData, transport: broadcastChannel() });
parentPort?.once('message', () => node.leave());
node.leadership.addEventListener('change', ({ leader }) => {
  if (leader) parentPort?.postMessage(leader.id);
});
