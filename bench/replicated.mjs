// The contenders do different work: `replicated()` waits for a quorum, `state()` publishes the
// whole value after a `service()` call, and the Y.Map broadcasts each update without ordering or
// acknowledging it. The Y.Map's throughput measures messaging rather than Yjs, because the leader
// relays each update separately. Bytes exclude transport framing, and SCTP, DTLS, UDP and IP
// headers. Throughput comes from single short runs, so it is noisy.
import { simulate } from '@doyen/core/testing';
import { askAll, withCluster } from './replicated/cluster.mjs';
import { CONTENDERS, SHAPES } from './replicated/contenders.mjs';
import { measureUpload, WORKLOADS } from './replicated/upload.mjs';
import { median, quantile, row, spread, table } from './statistics.mjs';
import { until } from './until.mjs';

const ONE_WAY_MS = 25;
const PARALLEL = 32;
const FULL = {
  sizes: [2, 5, 16, 32],
  changes: 5,
  roomSizes: [8, 32, 64],
  shapes: Object.keys(SHAPES),
  processes: 5,
  durationMs: 1500,
};
const SMOKE = {
  sizes: [2],
  changes: 1,
  roomSizes: [2],
  shapes: ['1 kB'],
  processes: 2,
  durationMs: 50,
};

/** Measures `replicated()` beside `state()` and a Y.Map: latency, bytes and throughput. */
export async function run({ isSmoke }) {
  for (const print of [printCosts, printUpload, printThroughput])
    await print(isSmoke ? SMOKE : FULL);
}

async function printCosts({ sizes, changes }) {
  console.log(
    `A follower changes one number in 200 kB, with simulated round trips of ${2 * ONE_WAY_MS} ms.`,
  );
  console.log('Targets: two round trips, and 1,000 bytes per follower.\n');
  table(
    [
      'members',
      '',
      'caller sees it, ms',
      'all see it, ms',
      'bytes to a follower',
      'in both directions',
    ],
    [],
  );
  for (const nodes of sizes) {
    for (const [name, open] of Object.entries(CONTENDERS)) {
      const sim = simulate({ seed: 1, nodes, latencyMs: [ONE_WAY_MS, ONE_WAY_MS] });
      await sim.run(5000);
      const initial = SHAPES['200 kB record']();
      const replicas = sim.ids.map((id) => open(sim.node(id), initial, { isAcknowledged: false }));
      await sim.run(2000);
      const samples = [];
      for (let votes = 1; votes <= changes; votes += 1)
        samples.push(await measureChange(sim, replicas, votes));
      const middle = (key) => format(median(samples.map((sample) => sample[key])));
      row([nodes, name, ...['callerMs', 'allMs', 'down', 'both'].map(middle)]);
    }
  }
}

/** Byte counts exclude the traffic of an idle period of the same length. */
async function measureChange(sim, replicas, votes) {
  const [key, windowMs] = ['row-1000', 1000];
  const received = () => sim.ids.map((id) => sim.stats(id).bytesReceived);
  const isFollower = (_, at) => sim.node(sim.ids[at]).leadership.current.link !== 'self';
  const caller = replicas.find(isFollower);
  const [startedAt, before] = [sim.now, received()];
  const timeUntilSeen = async (readers) => {
    await sim.runUntil(() => readers.every(({ read }) => read(key) === votes));
    return sim.now - startedAt;
  };
  void caller.write({ key, votes });
  const callerMs = await timeUntilSeen([caller]);
  const allMs = await timeUntilSeen(replicas);
  await sim.run(windowMs - allMs);
  const after = received();
  await sim.run(windowMs);
  const bytes = received().map((last, at) => after[at] - before[at] - (last - after[at]));
  const followers = bytes.filter(isFollower);
  return {
    callerMs,
    allMs,
    down: sum(followers) / followers.length,
    both: sum(bytes) / followers.length,
  };
}

async function printUpload({ roomSizes }) {
  console.log(
    '\nEvery member acts 10 times a second. Target: 6 Mbit/s for one number and 32 members.\n',
  );
  table(
    ['members', 'action', "host's upload, Mbit/s", 'bytes per action and follower', 'p50, ms'],
    [],
  );
  for (const nodes of roomSizes) {
    for (const [name, workload] of Object.entries(WORKLOADS)) {
      const { bytesPerSecond, rate, times } = await measureUpload(nodes, workload);
      const cells = [bytesPerSecond / rate / (nodes - 1), median(times)].map(format);
      row([nodes, name, spread([(8 * bytesPerSecond) / 1e6], 1), ...cells]);
    }
  }
}

async function printThroughput({ shapes, processes, durationMs }) {
  console.log(
    `\n${processes} Node processes on loopback, ${PARALLEL} actions in flight. Targets: 1,000 per second, and at most twice the CPU of 1 kB for the record.\n`,
  );
  table(
    [
      'state',
      '',
      'actions/s',
      'p50, ms',
      'p99, ms',
      'leader CPU per action, µs',
      'follower CPU, µs',
    ],
    [],
  );
  for (const shape of shapes) {
    for (const contender of Object.keys(CONTENDERS)) {
      const { rate, times, cpu } = await withCluster(
        { contender, shape, processes },
        async (members) => {
          // The first round is the warm-up.
          await measureLoad(members, durationMs);
          return measureLoad(members, durationMs);
        },
      );
      const cells = [rate, median(times), quantile(times, 0.99), cpu[0], median(cpu.slice(1))];
      row([shape, contender, ...cells.map(format)]);
    }
  }
}

/** The followers write, and the clock stops when every member has the same value. */
async function measureLoad(members, durationMs) {
  const followers = members.slice(1);
  const load = { durationMs, parallel: PARALLEL / followers.length };
  const before = await askAll(members, 'cpuMicroseconds');
  const startedAt = performance.now();
  const times = (await askAll(followers, 'write', load)).flat();
  await until(async () => new Set(await askAll(members, 'votes')).size === 1, 'the members agree');
  const rate = (1000 * times.length) / (performance.now() - startedAt);
  const after = await askAll(members, 'cpuMicroseconds');
  return { rate, times, cpu: after.map((used, at) => (used - before[at]) / times.length) };
}

const format = (value) => spread([value]);
const sum = (values) => values.reduce((total, value) => total + value);
