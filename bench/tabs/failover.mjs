import { setTimeout } from 'node:timers/promises';
import { table } from '../statistics.mjs';
import { Cluster } from './cluster.mjs';
import { CONTENDERS } from './contenders.mjs';
import { figure } from './figure.mjs';
import { takeTurns } from './turns.mjs';

export const tabCount = (isSmoke) => (isSmoke ? 2 : 4);
/** A failover that takes longer is reported as "never". */
export const LIMIT_MS = 20_000;
/** How long to watch for two leaders after the old one returns. */
const AFTERMATH_MS = 3000;

/**
 * Leader faults. Each returns `act` to inject the fault. A reversible one also returns `undo`, and
 * `hasTakenEffect` to call after that.
 */
const SCENARIOS = {
  'tab closed': async (leader) => ({ act: () => leader.close(), isEnd: true }),

  'renderer crashes': async (leader) => ({ act: await leader.crashing(), isEnd: true }),

  'process killed': async (leader) => ({ act: await leader.killing(), isEnd: true }),

  'page hangs': async (leader) => {
    // Otherwise, every hang would begin at the same point between two heartbeats.
    await setTimeout(1000 * Math.random());
    return { act: () => leader.hang(2 * LIMIT_MS) };
  },

  frozen: async (leader, { cluster }) => {
    await cluster.others(leader)[0].show();
    await leader.untilHidden();
    const { freeze, thaw } = await leader.freezing();
    return { act: freeze, undo: thaw, hasTakenEffect: () => cluster.wasFrozen(leader) };
  },

  'back/forward cache': async (leader, { cluster, contender, site }) => ({
    act: () => leader.leaveFor(site.url('elsewhere')),
    undo: () => leader.goBack(),
    // A library can keep its page out of the cache, or have it evicted, as printAftermath()
    // reports. A bare lock does neither, so it shows whether the cache works at all.
    hasTakenEffect: () => contender !== 'locks' || cluster.isRestored(leader),
  }),
};

/** Prints failover times and returns them by scenario and contender. */
export async function printFailover({ site, runs, isSmoke }) {
  const scenarios = Object.keys(SCENARIOS).slice(0, isSmoke ? 1 : undefined);
  const results = new Map();
  for (const scenario of scenarios) {
    const firstRuns = new Map();
    const play = async ({ browser, contender }) => {
      // Repeating a failover that never happens would take most of the benchmark's time.
      if (firstRuns.get(contender)?.tookMs === Infinity) return firstRuns.get(contender);
      const run = await replaceLeader({ browser, contender, site, scenario, isSmoke });
      if (!firstRuns.has(contender)) firstRuns.set(contender, run);
      return run;
    };
    const turns = await takeTurns(runs, play);
    results.set(scenario, new Map([...turns].map(([name, list]) => [name, [...new Set(list)]])));
  }
  console.log(`\n### Failover: ${tabCount(isSmoke)} tabs, by leader fault\n`);
  console.log('Milliseconds from the fault until another tab becomes the leader.\n');
  const rows = Object.entries(CONTENDERS).map(([contender, { label }]) => {
    const times = scenarios.map((scenario) => {
      const took = results
        .get(scenario)
        .get(contender)
        .map(({ tookMs }) => tookMs);
      return figure(took, LIMIT_MS);
    });
    return [label, ...times];
  });
  table(['', ...scenarios], rows);
  if (!isSmoke) printAftermath(results);
  return results;
}

function printAftermath(results) {
  console.log('\nPeak simultaneous leaders, including after the former leader returns.\n');
  const most = (runs) => Math.max(...runs.map((run) => run.most));
  const rows = Object.entries(CONTENDERS).map(([contender, { label }]) => {
    const frozen = results.get('frozen').get(contender);
    const cached = results.get('back/forward cache').get(contender);
    const restored = cached.filter(({ isRestored }) => isRestored);
    const kept = `${restored.length} of ${cached.length}`;
    return [label, most(frozen), kept, restored.length > 0 ? most(restored) : '–'];
  });
  table(['', 'thawed', 'restored from the cache', 'restored'], rows);
}

/** Opens tabs, injects a fault into the leader, and measures the failover. */
export async function replaceLeader({ browser, site, scenario, contender, isSmoke }) {
  const cluster = new Cluster({ browser, site, contender });
  await cluster.open(tabCount(isSmoke));
  const leader = await cluster.settled(isSmoke ? 0 : undefined);
  await leader.show();
  const surroundings = { cluster, contender, site };
  const { act, undo, hasTakenEffect, isEnd } = await SCENARIOS[scenario](leader, surroundings);
  const from = cluster.clock();
  if (isEnd) cluster.log.loses(leader, from);
  const acted = act();
  const tookMs = await timeSuccession(cluster, leader, from);
  await acted;
  if (!undo) {
    if (await leader.isAnswering()) throw new Error(`"${scenario}" did not stop the leader.`);
    return { tookMs };
  }

  await undo();
  await setTimeout(AFTERMATH_MS);
  await cluster.catchUp(leader);
  if (!hasTakenEffect()) {
    throw new Error(`"${scenario}" should suspend the leader's page, but did not (${contender}).`);
  }
  return { tookMs, most: cluster.log.most, isRestored: cluster.isRestored(leader) };
}

/** Returns how long after `from` another tab replaced `leader`, or `Infinity` if none did. */
export async function timeSuccession(cluster, leader, from) {
  const successionAt = () => cluster.log.successionAfter(from, leader);
  while (successionAt() === null && cluster.clock() - from < LIMIT_MS) await setTimeout(5);
  return (successionAt() ?? Number.POSITIVE_INFINITY) - from;
}
