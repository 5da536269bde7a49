// Failover among real processes on loopback: Doyen over `websocket()`, etcd's own Raft leader, and
// three clients of `etcdctl lock` on a healthy etcd. Every product has its default settings.
//
// A failover lasts from the signal until a survivor prints that it leads: a `lead()` job's first
// line, etcd's "became leader" log line, or the key that `etcdctl lock` prints. Lines are timed as
// they arrive, not polled. Each sample has new processes. The contenders mostly wait, so they take
// each sample at the same time.
import { setTimeout as sleep } from 'node:timers/promises';
import { etcd, etcdctl } from '../test-support/brokers/etcd.mjs';
import { provide } from '../test-support/programs/program.mjs';
import { Cluster } from './replicas/cluster.mjs';
import { startDoyen, startEtcd, startEtcdLock } from './replicas/contenders.mjs';
import { spread, table } from './statistics.mjs';
import { until } from './until.mjs';

const REST_MS = 2000;
/** Covers the longest heartbeat interval, which is a third of the 10 s lease of `etcdctl lock`. */
const PHASE_MS = 3500;
const PAUSES = 5;
const PAUSE_MS = 1500;

const CONTENDERS = [
  { name: 'Doyen', start: startDoyen },
  { name: 'Doyen, `quorum()`', start: (cluster) => startDoyen(cluster, { hasQuorum: true }) },
  { name: "etcd's Raft leader", start: startEtcd },
  { name: '`etcdctl lock`', start: startEtcdLock },
];
/** Clusters of other sizes, for which only the failover after a kill is measured. */
const OTHER_SIZES = [
  { name: 'Doyen, one of two replicas', start: (cluster) => startDoyen(cluster, { size: 2 }) },
  {
    name: 'Doyen, three of six replicas',
    start: (cluster) => startDoyen(cluster, { size: 6 }),
    victimCount: 3,
  },
];

const KILL = {
  title: 's after `kill -9`',
  contenders: [...CONTENDERS, ...OTHER_SIZES],
  measure: (cluster, { victimCount }) => timeFailover(cluster, 'SIGKILL', victimCount),
};
const HANG = {
  title: 's after a hang',
  contenders: CONTENDERS,
  measure: (cluster) => timeFailover(cluster, 'SIGSTOP'),
};
const PAUSE = {
  title: `failovers in ${PAUSES} pauses of ${PAUSE_MS / 1000} s`,
  contenders: CONTENDERS,
  measure: countFailovers,
};

/**
 * How quickly a replica that crashes or hangs is replaced, and whether one that only pauses is too.
 */
export async function run({ isSmoke, isSmall }) {
  await provide(etcd, etcdctl);
  const faults = isSmoke ? [{ ...KILL, contenders: CONTENDERS }] : [KILL, HANG, PAUSE];
  const samples = isSmoke ? 1 : isSmall ? 3 : 5;
  const rows = faults[0].contenders.map(({ name }) => [name, ...faults.map(() => '')]);
  for (const [column, { contenders, measure }] of faults.entries()) {
    const rounds = [];
    while (rounds.length < samples)
      rounds.push(await Promise.all(contenders.map((one) => sample(one, measure, isSmoke))));
    for (const index of contenders.keys()) {
      const values = rounds.map((round) => round[index]);
      rows[index][column + 1] = spread(values, 1);
    }
  }
  table(['', ...faults.map(({ title }) => title)], rows);
}

async function sample(contender, measure, isSmoke) {
  const cluster = new Cluster();
  try {
    cluster.replicas = await contender.start(cluster);
    await cluster.settle();
    if (!isSmoke) await sleep(REST_MS + Math.random() * PHASE_MS);
    return await measure(cluster, contender);
  } finally {
    cluster.close();
  }
}

/** Signals the leader and `victimCount - 1` others. Returns the seconds until a survivor leads. */
async function timeFailover(cluster, signal, victimCount = 1) {
  const replicas = await cluster.settle();
  const signaledAt = performance.now();
  for (const victim of replicas.slice(0, victimCount)) victim.signal(signal);
  const successor = () => findElected(replicas.slice(victimCount), signaledAt);
  await until(successor, `a new leader after ${signal}`);
  return (successor().electedAt - signaledAt) / 1000;
}

/**
 * Pauses whichever replica leads, and counts the pauses during or soon after which another is
 * elected.
 */
async function countFailovers(cluster) {
  let count = 0;
  for (let pause = 0; pause < PAUSES; pause += 1) {
    const [leader, ...others] = await cluster.settle();
    const pausedAt = performance.now();
    leader.signal('SIGSTOP');
    await sleep(PAUSE_MS);
    leader.signal('SIGCONT');
    await sleep(REST_MS + Math.random() * 1000);
    if (findElected(others, pausedAt)) count += 1;
  }
  return count;
}

const findElected = (replicas, since) => replicas.find(({ electedAt }) => electedAt > since);
