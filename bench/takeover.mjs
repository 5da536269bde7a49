// The contenders alternate in one browser. Even so, the ratios are noisy: runs of the same scenario
// have differed by a third.
import { median, spread, table } from './statistics.mjs';
import { judge } from './tabs/aims.mjs';
import { CONTENDERS } from './tabs/contenders.mjs';
import { replaceLeader, tabCount } from './tabs/failover.mjs';
import { openSite } from './tabs/site.mjs';
import { takeTurns } from './tabs/turns.mjs';

/** A takeover lasts only tens of milliseconds, so a stable median needs many runs. */
const RUNS = 41;
const SCENARIOS = ['tab closed', 'renderer crashes', 'process killed'];
const NAMES = ['locks', 'doyen'];
/** The target ratio to bare Web Locks. */
const AIM = { maxRatio: 1.2 };

/** Compares failover time with bare Web Locks when the leader's tab ends. */
export async function run({ isSmoke, isSmall }) {
  const runs = isSmoke ? 1 : Math.ceil(RUNS / (isSmall ? 3 : 1));
  const site = await openSite();
  const rows = [];
  try {
    for (const scenario of SCENARIOS.slice(isSmoke ? -1 : 0)) {
      const play = (surroundings) => replaceLeader({ ...surroundings, site, scenario, isSmoke });
      const results = await takeTurns(runs, play, NAMES);
      const times = NAMES.map((name) => results.get(name).map(({ tookMs }) => tookMs));
      const [bareMs, ownMs] = times.map(median);
      rows.push([scenario, ...times.map((list) => spread(list)), ...judge(AIM, ownMs, bareMs)]);
    }
  } finally {
    await site.close();
  }
  console.log(
    `Milliseconds until another of ${tabCount(isSmoke)} tabs leads: medians of ${runs} (min–max).\n`,
  );
  const labels = NAMES.map((name) => CONTENDERS[name].label);
  table(['', ...labels, 'target (max)', 'measured', 'met'], rows);
}
