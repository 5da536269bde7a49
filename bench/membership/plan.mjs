import { BASELINES, DOYEN } from './protocols.mjs';

export const PROTOCOLS = [DOYEN, ...BASELINES];

/**
 * Returns the experiment sizes, keyed by node count. Forming a 200-node cluster takes 30 s of CPU
 * time, so one cluster is reused for several crashes.
 */
export function planOf({ isSmoke, isFull, isSmall = false }) {
  if (isSmoke) return SMOKE;
  if (isSmall) return SMALL;
  return isFull ? FULL : DEFAULT;
}

const SECONDS = 1000;
const MINUTES = 60 * SECONDS;

const DEFAULT = {
  reproduction: { runs: 100, detectionRuns: 300, lossRuns: 4, lossSeconds: 5000 },
  failover: {
    own: { 200: runs(1, 3), 50: runs(20), 10: runs(200), 5: runs(300), 3: runs(300), 2: runs(300) },
    baseline: {
      200: runs(1),
      50: runs(10),
      10: runs(100),
      5: runs(100),
      3: runs(100),
      2: runs(100),
    },
  },
  evictions: { nodes: 5, hours: 1, ownRuns: 100, baselineRuns: 40 },
  traffic: { sizes: [200, 50, 10, 5, 3, 2], forMs: 30 * SECONDS },
  heal: {
    own: [
      { partitionMs: 5 * SECONDS, runs: { 200: 1, 50: 3, 10: 20, 5: 20, 3: 20, 2: 20 } },
      { partitionMs: MINUTES, runs: { 200: 1, 50: 3, 10: 20, 5: 20, 3: 20, 2: 20 } },
      { partitionMs: 30 * MINUTES, runs: { 200: 1, 50: 3, 10: 5, 5: 10, 3: 10, 2: 10 } },
    ],
    baseline: [
      { partitionMs: 5 * SECONDS, runs: { 50: 1, 10: 10, 5: 10, 3: 10, 2: 10 } },
      { partitionMs: MINUTES, runs: { 50: 1, 10: 10, 5: 10, 3: 10, 2: 10 } },
      { partitionMs: 30 * MINUTES, runs: { 10: 5, 5: 5, 3: 5, 2: 5 } },
    ],
  },
};

/** 10,000 node-hours. Use `--seeds` to split the run into shards. */
const FULL = { ...DEFAULT, evictions: { ...DEFAULT.evictions, ownRuns: 2000 } };

const SMOKE = {
  reproduction: { runs: 4, detectionRuns: 10, lossRuns: 1, lossSeconds: 300 },
  failover: { own: { 10: runs(3), 2: runs(3) }, baseline: { 10: runs(2) } },
  evictions: { nodes: 5, hours: 0.2, ownRuns: 2, baselineRuns: 1 },
  traffic: { sizes: [10], forMs: 10 * SECONDS },
  heal: {
    own: [{ partitionMs: 5 * SECONDS, runs: { 5: 2 } }],
    baseline: [{ partitionMs: 5 * SECONDS, runs: { 5: 1 } }],
  },
};

/** A few minutes' run for comparing commits, with small clusters and few baseline samples. */
const SMALL = {
  ...SMOKE,
  failover: { ...SMOKE.failover, own: { 10: runs(200), 3: runs(300), 2: runs(300) } },
  evictions: { ...DEFAULT.evictions, ownRuns: 40, baselineRuns: 1 },
  traffic: { ...DEFAULT.traffic, sizes: [50, 10, 3] },
  heal: { ...SMOKE.heal, own: [{ partitionMs: MINUTES, runs: { 10: 20 } }] },
};

function runs(seeds, crashes = 1) {
  return { seeds, crashes };
}
