import { spread, table } from '../statistics.mjs';
import { Cluster } from './cluster.mjs';
import { CONTENDERS } from './contenders.mjs';
import { takeTurns } from './turns.mjs';

/** Measures the election when many tabs open at once. Returns the results by contender. */
export async function printOpening({ site, runs, count }) {
  const results = await takeTurns(runs, (surroundings) => once({ ...surroundings, site, count }));
  console.log(`\n### ${count} tabs are opened at once\n`);
  console.log('Milliseconds until there is a single leader that lasts at least a second;');
  console.log(`medians of ${runs}.\n`);
  const rows = [...results].map(([contender, list]) => {
    const most = list.map((run) => run.most);
    const took = list.map(({ tookMs }) => tookMs);
    return [CONTENDERS[contender].label, Math.max(...most), spread(took)];
  });
  table(['', 'peak simultaneous leaders', 'time to one leader'], rows);
  return results;
}

async function once({ browser, site, contender, count }) {
  const cluster = new Cluster({ browser, site, contender });
  const from = cluster.clock();
  await cluster.openAtOnce(count);
  await cluster.settled();
  return { most: cluster.log.most, tookMs: cluster.log.soleSince - from };
}
