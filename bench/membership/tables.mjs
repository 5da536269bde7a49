import { quantile, table } from '../statistics.mjs';
import { seconds } from './samples.mjs';

/** Prints failover times. Returns the slowest-survivor times by node count. */
export async function printFailover(pool, plan, violations) {
  console.log('\n### The leader crashes: 1 % loss\n');
  console.log(
    'Seconds from the crash until the last survivor drops the leader, and until it' +
      '\nsees a new one: median (min–max) and p99. With fewer than 100 crashes, p99 is the maximum.\n',
  );
  const head = ['nodes', 'crashes', 'leadership lost', 'p99', 'new leader', 'p99'];
  const cases = Object.entries(plan).map(([nodes, { seeds, crashes }]) => ({
    job: { experiment: 'failover', nodes: Number(nodes), crashes },
    seeds,
  }));
  const samples = new Map();
  const rows = (await measured(pool, cases, violations)).map(({ job: { nodes }, results }) => {
    const crashes = results.flat().filter(isWhole);
    const lost = crashes.map(({ losses }) => Math.max(...losses));
    const changed = crashes.map(({ changes }) => Math.max(...changes));
    samples.set(nodes, { lost, changed });
    return [nodes, crashes.length, ...timesOf(lost), ...timesOf(changed)];
  });
  table(head, inOrder(rows));
  return samples;
}

function timesOf(values) {
  const limits = `${seconds(Math.min(...values))}–${seconds(Math.max(...values))}`;
  return [`${seconds(quantile(values, 0.5))} (${limits})`, seconds(quantile(values, 0.99))];
}

export async function printTraffic(pool, { sizes, forMs }, violations) {
  console.log('\n### Traffic: 1 % loss\n');
  console.log(
    `Payload bytes and messages sent per node per second, over ${forMs / 1000} s: idle, then after 10% of the members` +
      '\ncrash together.\n',
  );
  const cases = sizes.map((nodes) => ({ job: { experiment: 'traffic', nodes, forMs }, seeds: 1 }));
  const samples = new Map();
  const rows = (await measured(pool, cases, violations)).map(({ job: { nodes }, results }) => {
    const { idle, crash } = results[0];
    if (!idle) return [nodes, ...Array(6).fill('')];
    samples.set(nodes, { idle, crash });
    return [nodes, ...ratesOf(idle), ...ratesOf(crash)];
  });
  const columns = ['B/s', 'busiest node', 'messages/s'];
  const head = ['idle', 'crash'].flatMap((phase) => columns.map((name) => `${phase}: ${name}`));
  table(['nodes', ...head], inOrder(rows));
  return samples;
}

function ratesOf(rates) {
  if (!rates) return ['', '', ''];
  const { bytes, bytesMost, messages } = rates;
  return [bytes.toFixed(0), bytesMost.toFixed(0), messages.toFixed(1)];
}

export async function printHeal(pool, plan, violations) {
  console.log('\n### Partition recovery: 1 % loss\n');
  console.log(
    'Seconds from the end of the partition until all rosters are complete and agree on a leader:' +
      '\nmedian (min–max); *never*: not within two minutes.\n',
  );
  const cases = plan.flatMap(({ partitionMs, runs }) => {
    return Object.entries(runs).map(([nodes, seeds]) => ({
      job: { experiment: 'heal', nodes: Number(nodes), partitionMs },
      seeds,
    }));
  });
  const samples = [];
  const rows = (await measured(pool, cases, violations)).map(({ job, results }) => {
    const { nodes, partitionMs } = job;
    const times = results.filter(isWhole).map(({ healMs }) => healMs);
    samples.push(...times);
    return [nodes, `${partitionMs / 1000} s`, times.length, timesOf(times)[0]];
  });
  table(['nodes', 'partition', 'runs', 'healed after'], inOrder(rows));
  return samples;
}

export async function printEvictions(pool, plan, violations) {
  const { nodes, hours, runs } = plan;
  console.log('\n### Evictions of stalled members: 5 % loss\n');
  console.log(
    `Clusters of ${nodes} for ${hours} h each; every member stalls for 1–60 s, three minutes apart on average; half of` +
      '\nthe tabs are throttled to one timer per second, and 10% to one per minute. Each eviction counts once' +
      '\nand is classified by actual silence. *Correct*: 20 s or longer. *Premature*: shorter. *Running*:' +
      '\nthe member was not silent at all. *New leaders*: how often a member began to lead.' +
      '\nAn invariant violation ends the run.\n',
  );
  const result = await evictionsOf(pool, { nodes, hours, seeds: { from: 1, to: runs } });
  violations.push(...result.ended);
  evictionsTable(result);
  return result;
}

/** Prints the evictions for a seed range. Counts from separate ranges can be summed. */
export async function printEvictionsOf(pool, { nodes, hours }, seeds) {
  console.log(`Clusters of ${nodes} for ${hours} h each, seeds ${seeds.from} to ${seeds.to}.\n`);
  evictionsTable(await evictionsOf(pool, { nodes, hours, seeds }));
}

async function evictionsOf(pool, { nodes, hours, seeds }) {
  const jobs = Array.from({ length: seeds.to - seeds.from + 1 }, (_, at) => {
    return { experiment: 'evictions', nodes, hours, seed: seeds.from + at };
  });
  const results = await pool.all(jobs);
  const total = (key) => results.reduce((sum, result) => sum + result[key], 0);
  const isWrong = ({ hasty, running }) => hasty + running > 0;
  return {
    nodeHours: total('nodeHours'),
    counts: ['stalls', 'shortStalls', 'right', 'hasty', 'running', 'terms'].map(total),
    wrong: total('hasty') + total('running'),
    wrongSeeds: jobs.filter((_, at) => isWrong(results[at])).map(({ seed }) => seed),
    ended: results.flatMap(({ violation }, at) => {
      return violation === null ? [] : [`${JSON.stringify(jobs[at])}: ${violation}`];
    }),
  };
}

function evictionsTable({ nodeHours, counts, ended, wrongSeeds }) {
  table(
    ['node-hours', 'stalls', 'below 20 s', 'correct', 'premature', 'running', 'new leaders'],
    [[nodeHours.toFixed(0), ...counts]],
  );
  for (const text of ended.slice(0, 10)) console.log(`\nInvariant violation: ${text}`);
  if (wrongSeeds.length > 0) console.log(`\nFalse evictions with seeds ${wrongSeeds.join(', ')}.`);
}

/** Runs every case's seeds, largest clusters first, and returns results in the given order. */
async function measured(pool, cases, violations) {
  const largestFirst = [...cases].sort((one, two) => two.job.nodes - one.job.nodes);
  const done = new Map(
    largestFirst.map((one) => {
      return [one, pool.all(seedsOf(one.seeds).map((seed) => ({ ...one.job, seed })))];
    }),
  );
  await Promise.all(done.values());
  return Promise.all(
    cases.map(async (one) => {
      const all = await done.get(one);
      const ended = all.flatMap(({ violation }, at) => {
        return violation ? [`${JSON.stringify({ ...one.job, seed: at + 1 })}: ${violation}`] : [];
      });
      for (const text of ended) console.log(`Invariant violation: ${text}\n`);
      violations.push(...ended);
      return { ...one, results: all };
    }),
  );
}

/** Whether the run finished without an invariant violation. */
function isWhole({ violation }) {
  return !violation;
}

/** Stably sorts by the first column. */
function inOrder(rows) {
  return rows.sort(([one], [two]) => one - two);
}

function seedsOf(count) {
  return Array.from({ length: count }, (_, at) => at + 1);
}
