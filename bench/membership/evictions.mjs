import { seededRandom } from '../../packages/core/dist/testing/simulator/sim-random.js';
import { DoyenCluster } from './doyen-cluster.mjs';
import { silence } from './silence.mjs';

/** The default `suspicionMs`. */
const WINDOW_MS = 20_000;
const STALL_MS = [1000, 60_000];
const STALL_GAP_MEAN_MS = 180_000;
const LOSS = 0.05;
const SETTLE_MS = 30_000;
/** Timer throttling for ten tabs, split across two clusters of five. */
const THROTTLES_MS = [0, 0, 0, 0, 1000, 1000, 1000, 1000, 1000, 60_000];
/** Evictions of one member within this window count as one episode. */
const EPISODE_MS = 30_000;

/** Stalls members at random and classifies evictions by how long the member was silent. */
export async function evictions({ nodes, seed, hours }) {
  const cluster = new DoyenCluster({ seed, nodes });
  const forMs = hours * 3_600_000;
  const stalls = planStalls(cluster.ids, seed, forMs);
  let violation = null;
  try {
    await cluster.run(SETTLE_MS / 2);
    cluster.net.loss(LOSS);
    throttle(cluster, seed);
    await cluster.run(SETTLE_MS / 2);
    await play(cluster, stalls);
  } catch (error) {
    if (!DoyenCluster.isViolation(error)) throw error;
    violation = error.message.split('\n')[0];
  }
  const counts = count(cluster, stalls);
  return { ...counts, nodeHours: (nodes * cluster.now) / 3_600_000, violation };
}

function throttle(cluster, seed) {
  const pair = Math.floor(seed / 2);
  const random = seededRandom(pair, 1_000_004);
  const shuffled = THROTTLES_MS.map((intervalMs) => ({ intervalMs, at: random() }));
  shuffled.sort((one, two) => one.at - two.at);
  const offset = seed % 2 === 0 ? 0 : 5;
  for (const [at, id] of cluster.ids.entries()) {
    const { intervalMs } = shuffled[(at + offset) % shuffled.length];
    if (intervalMs > 0) cluster.throttle(id, intervalMs);
  }
}

/** Schedules each member's stalls with exponentially distributed gaps. Members may overlap. */
function planStalls(ids, seed, forMs) {
  const random = seededRandom(seed, 1_000_005);
  const [shortest, longest] = STALL_MS;
  return ids.flatMap((id) => {
    const stalls = [];
    let at = SETTLE_MS;
    for (;;) {
      at += Math.ceil(-Math.log(1 - random()) * STALL_GAP_MEAN_MS);
      const end = at + Math.round(shortest + random() * (longest - shortest));
      if (end > forMs) return stalls;
      stalls.push({ id, from: at, to: end });
      at = end;
    }
  });
}

async function play(cluster, stalls) {
  const acts = stalls.flatMap(({ id, from, to }) => [
    { at: from, run: () => cluster.pause(id) },
    { at: to, run: () => cluster.resume(id) },
  ]);
  acts.sort((one, two) => one.at - two.at);
  for (const act of acts) {
    await cluster.run(act.at - cluster.now);
    act.run();
  }
  await cluster.run(EPISODE_MS);
}

function count(cluster, stalls) {
  const counts = {
    right: 0,
    hasty: 0,
    running: 0,
    judgements: 0,
    stalls: 0,
    shortStalls: 0,
    terms: 0,
  };
  for (const id of cluster.ids) {
    const own = stalls.filter((stall) => stall.id === id && stall.to <= cluster.now);
    counts.terms += cluster.events(id).filter(({ leader }) => leader === id).length;
    counts.stalls += own.length;
    counts.shortStalls += own.filter(({ from, to }) => to - from < WINDOW_MS).length;
  }
  const evicted = cluster.ids.flatMap((id) => cluster.events(id));
  for (const { judgements, silenceMs } of episodes(evicted, stalls)) {
    counts.judgements += judgements;
    if (silenceMs >= WINDOW_MS) counts.right += 1;
    else if (silenceMs > 0) counts.hasty += 1;
    else counts.running += 1;
  }
  return counts;
}

/** Groups evictions caused by the same silence, keeping the shortest silence observed. */
function episodes(events, stalls) {
  const evicted = events.filter(({ type }) => type === 'evicted').sort((a, b) => a.at - b.at);
  const found = [];
  const latest = new Map();
  for (const { at, member } of evicted) {
    const silenceMs = silence(stalls, member, at);
    const episode = latest.get(member);
    if (episode && at - episode.at < EPISODE_MS) {
      episode.judgements += 1;
      episode.silenceMs = Math.min(episode.silenceMs, silenceMs);
      continue;
    }
    const begun = { at, silenceMs, judgements: 1 };
    latest.set(member, begun);
    found.push(begun);
  }
  return found;
}
