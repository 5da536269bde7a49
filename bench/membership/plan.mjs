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
  failover: {
    200: runs(1, 3),
    50: runs(20),
    10: runs(200),
    5: runs(300),
    3: runs(300),
    2: runs(300),
  },
  evictions: { nodes: 5, hours: 1, runs: 100 },
  traffic: { sizes: [200, 50, 10, 5, 3, 2], forMs: 30 * SECONDS },
  heal: [
    { partitionMs: 5 * SECONDS, runs: { 200: 1, 50: 3, 10: 20, 5: 20, 3: 20, 2: 20 } },
    { partitionMs: MINUTES, runs: { 200: 1, 50: 3, 10: 20, 5: 20, 3: 20, 2: 20 } },
    { partitionMs: 30 * MINUTES, runs: { 200: 1, 50: 3, 10: 5, 5: 10, 3: 10, 2: 10 } },
  ],
};

/** 10,000 node-hours. Use `--seeds` to split the run into shards. */
const FULL = { ...DEFAULT, evictions: { ...DEFAULT.evictions, runs: 2000 } };

const SMOKE = {
  failover: { 10: runs(1), 2: runs(1) },
  evictions: { nodes: 5, hours: 0.1, runs: 1 },
  traffic: { sizes: [10], forMs: 10 * SECONDS },
  heal: [{ partitionMs: 5 * SECONDS, runs: { 5: 1 } }],
};

/** A few minutes' run with small clusters, for comparing commits. */
const SMALL = {
  failover: { 10: runs(200), 3: runs(300), 2: runs(300) },
  evictions: { ...DEFAULT.evictions, runs: 40 },
  traffic: { ...DEFAULT.traffic, sizes: [50, 10, 3] },
  heal: [{ partitionMs: MINUTES, runs: { 10: 20 } }],
};

function runs(seeds, crashes = 1) {
  return { seeds, crashes };
}
