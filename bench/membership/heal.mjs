import { seededRandom } from '../../packages/core/dist/testing/simulator/sim-random.js';
import { DoyenCluster } from './doyen-cluster.mjs';

const SETTLE_MS = 30_000;
const LOSS = 0.01;
const STEP_MS = 50;
/** The cluster must stay converged this long to count as healed. */
const STABLE_MS = 10_000;
const LIMIT_MS = 120_000;

/** Partitions the cluster into random halves and measures convergence after the heal. */
export async function heal({ nodes, seed, partitionMs }) {
  const cluster = new DoyenCluster({ seed, nodes });
  cluster.net.loss(LOSS);
  await cluster.run(SETTLE_MS);
  const random = seededRandom(seed, 1_000_007);
  const shuffled = cluster.ids.map((id) => ({ id, at: random() })).sort((a, b) => a.at - b.at);
  const half = shuffled.slice(0, Math.ceil(nodes / 2)).map(({ id }) => id);
  cluster.net.partition([half]);
  await cluster.run(partitionMs);
  cluster.net.heal();
  return { healMs: await healed(cluster) };
}

async function healed(cluster) {
  const begun = cluster.now;
  let since = isWhole(cluster) ? begun : Number.POSITIVE_INFINITY;
  while (cluster.now < begun + LIMIT_MS) {
    await cluster.run(STEP_MS);
    if (!isWhole(cluster)) since = Number.POSITIVE_INFINITY;
    else if (since === Number.POSITIVE_INFINITY) since = cluster.now;
    if (cluster.now - since >= STABLE_MS) return since - begun;
  }
  return Number.POSITIVE_INFINITY;
}

function isWhole(cluster) {
  const { running } = cluster;
  const leader = cluster.leader(running[0]);
  if (leader === null) return false;
  return running.every(
    (id) => cluster.leader(id) === leader && cluster.roster(id).length === running.length,
  );
}
