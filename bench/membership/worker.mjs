import { parentPort } from 'node:worker_threads';
import { DoyenCluster } from './doyen-cluster.mjs';
import { evictions } from './evictions.mjs';
import { failover } from './failover.mjs';
import { heal } from './heal.mjs';
import { traffic } from './traffic.mjs';

const EXPERIMENTS = { failover, evictions, traffic, heal };

parentPort.on('message', async ({ experiment, ...job }) => {
  try {
    parentPort.postMessage({ result: await EXPERIMENTS[experiment](job) });
  } catch (error) {
    // An invariant violation is a result. Any other error is a bug in the benchmark.
    if (DoyenCluster.isViolation(error)) {
      parentPort.postMessage({ result: { violation: error.message.split('\n')[0] } });
      return;
    }
    parentPort.postMessage({ problem: String(error.stack ?? error) });
  }
});
