import { quorum } from '../packages/core/dist/index.js';
import { simulate } from '../packages/core/dist/testing/index.js';
import { seededRandom } from '../packages/core/dist/testing/simulator/sim-random.js';
import { command } from '../scripts/command.mjs';
import { root } from '../scripts/workspace.mjs';
import { run as runFences } from './fences.mjs';
import { median, quantile, table } from './statistics.mjs';

const LATENCY_MS = [20, 60];
const SETTLE_MS = 15_000;
const LIMIT_MS = 120_000;
const GRID_MS = 1000;
const CHECK_LIMIT_MS = 120_000;

/** Timer modes: unthrottled, or throttled like hidden tabs with random or aligned phases. */
const TIMERS = {
  free: () => undefined,
  '1 Hz': (sim, random) => {
    for (const id of sim.ids)
      sim.throttle(id, GRID_MS, { phaseMs: Math.floor(random() * GRID_MS) });
  },
  '1 Hz, aligned': (sim) => {
    for (const id of sim.ids) sim.throttle(id, GRID_MS);
  },
};

// Textbook Raft (section 5.2 of the paper) draws a timeout from [T, 2T], campaigns without a
// pre-vote, and redraws after a split vote. Doyen runs with the same T and with its defaults.
const SHORT = { stickyMs: 1400, heartbeatMs: 250 };
const RULES = {
  'Doyen, defaults': {},
  'Doyen, 1500 ms': { ...SHORT, electionTimeoutMs: [1500, 1800] },
  'textbook, 1500–3000 ms': {
    ...SHORT,
    electionTimeoutMs: [1500, 3000],
    rankStepMs: 0,
    backoffFactor: 1,
    preVote: false,
  },
};

/** Measures quorum failover time, split votes, messages and durable writes. */
export async function run({ isSmoke }) {
  const crashes = isSmoke ? 2 : 200;
  console.log(
    `Simulated, latency ${LATENCY_MS.join('–')} ms one way, seeds from 1, ${crashes} crashes per row.`,
  );
  console.log('Seconds from the crash until the last survivor sees a new leader.\n');
  const rows = [];
  for (const voters of isSmoke ? [3] : [3, 5, 7]) {
    for (const [timers, throttle] of Object.entries(TIMERS)) {
      for (const [name, options] of Object.entries(RULES)) {
        rows.push(await row({ voters, timers, throttle, name, options, crashes }));
      }
    }
  }
  const costs = ['messages', 'durable writes'];
  table(['voters', 'timers', 'rule', 'p50', 'p99', 'max', 'split votes', ...costs], rows);
  console.log(
    '\nSplit votes: elections that took more than one epoch. Messages: requests and votes in',
  );
  console.log(
    'one election, including pre-votes. Writes: summed over all voters. Both are medians.\n',
  );
  await printChecker({ isSmoke });
  await runFences({ isSmoke });
}

/** Measures the model checker's speed on a smaller state space than `npm run model-check`. */
async function printChecker({ isSmoke }) {
  const bounds = ['--epochs', '2', '--versions', isSmoke ? '2' : '3', '--fence'];
  const script = 'packages/core/test/checker/check.mjs';
  const { code, output } = await command(process.execPath, [script, ...bounds], {
    cwd: root,
    limitMs: CHECK_LIMIT_MS,
    quiet: true,
  });
  if (code !== 0) throw new Error(`The checker failed:\n${output}`);
  console.log(`The checker, \`npm run model-check -- ${bounds.join(' ')}\`:`);
  console.log(`\n\`\`\`text\n${output.slice(output.indexOf('\n\n')).trim()}\n\`\`\`\n`);
}

async function row({ voters, timers, throttle, name, options, crashes }) {
  const elections = [];
  for (let seed = 1; seed <= crashes; seed++) {
    elections.push(await failover({ voters, throttle, options, seed }));
  }
  const times = elections.map(({ ms }) => ms);
  const at = (share) => (quantile(times, share) / 1000).toFixed(2);
  const splits = elections.filter(({ epochs }) => epochs > 1).length;
  return [
    voters,
    timers,
    name,
    at(0.5),
    at(0.99),
    at(1),
    `${((100 * splits) / crashes).toFixed(1)} %`,
    median(elections.map(({ messages }) => messages)),
    median(elections.map(({ writes }) => writes)),
  ];
}

async function failover({ voters, throttle, options, seed }) {
  const ids = Array.from({ length: voters }, (_, index) => `n${index + 1}`);
  const sim = simulate({
    seed,
    nodes: voters,
    latencyMs: LATENCY_MS,
    trace: 'messages',
    election: () => quorum({ voters: ids, ...options }),
  });
  await sim.runUntil(() => leaderOf(sim) !== null);
  const random = seededRandom(seed, 1_000_019);
  throttle(sim, random);
  // Crash at a random phase of the heartbeat and the throttled timers.
  await sim.run(SETTLE_MS + Math.floor(random() * 2000));
  const victim = leaderOf(sim);
  const { epoch } = sim.node(victim).leadership;
  const before = countsOf(sim);
  sim.crash(victim);
  const ms = await sim.runUntil(() => leaderOf(sim) !== null, { withinMs: LIMIT_MS });
  const after = countsOf(sim);
  if (after.messages === before.messages) throw new Error('The trace shows no election messages.');
  return {
    ms,
    epochs: sim.node(leaderOf(sim)).leadership.epoch - epoch,
    messages: after.messages - before.messages,
    writes: after.writes - before.writes,
  };
}

/** Returns the live leader that all running nodes agree on, or `null`. */
function leaderOf(sim) {
  const named = new Set(sim.running.map((id) => sim.node(id).leadership.current?.id ?? null));
  const [leader] = named;
  return named.size === 1 && sim.running.includes(leader) ? leader : null;
}

/** Counts durable writes and the election messages in the trace. */
function countsOf(sim) {
  const messages = sim.trace().match(ELECTION_MESSAGE)?.length ?? 0;
  const writes = sim.ids.reduce((sum, id) => sum + sim.store(id).writeCount, 0);
  return { messages, writes };
}

// A version, type 8 (ballot), a 1- or 2-byte length, a version, type 0 or 1 (request or vote).
const ELECTION_MESSAGE =
  / control [0-9a-f]{2}08(?:[0-7][0-9a-f]|[89a-f][0-9a-f][0-7][0-9a-f])[0-9a-f]{2}0[01]/g;
