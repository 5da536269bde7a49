import { chromium } from 'playwright-core';
import { headlessOptions } from '../test-support/browsers/chromium-options.mjs';
import { chromium as chromiumProgram } from '../test-support/browsers/programs.mjs';
import { provide } from '../test-support/programs/program.mjs';
import { startSite } from './demo-site.mjs';
import { crashPage, Tabs } from './mesh-tabs.mjs';
import { quantile, row, spread, table } from './statistics.mjs';

/** Long enough to miss pings, but too short to lose leadership. */
const STALL_MS = 1200;
const CASES = [
  { when: 'right after joining', stalls: 0, runs: 24 },
  { when: 'after it has stalled twice', stalls: 2, runs: 10 },
];
const SMOKE_CASE = { when: 'after it has stalled', stalls: 1, runs: 1 };

/** Measures crash failover between real tabs over WebRTC, with enough samples for a p99. */
export async function run({ isSmoke }) {
  await provide(chromiumProgram);
  const browser = await chromium.launch(headlessOptions());
  const site = await startSite();
  let count = 0;
  const open = async (size, inBrowser = browser) => {
    const tabs = new Tabs(inBrowser, { url: site.url(`crashes-${++count}`), size });
    await tabs.open();
    return tabs;
  };
  try {
    table(['what crashes', 'tabs', 'crashes', 'median (min–max), ms', 'p99'], []);
    const all = [];
    for (const size of isSmoke ? [2] : [3, 5, 8]) {
      for (const { when, stalls, runs } of isSmoke ? [SMOKE_CASE] : CASES) {
        const times = await repeat(runs, async () => crash(await open(size), stalls));
        print(`the leader’s renderer, ${when}`, size, times);
        all.push(...times);
      }
    }
    print('all of these (target: 1,500, p99 2,500)', '', all);
    const [lost, left] = isSmoke ? [1, 1] : [3, 2];
    const killed = await repeat(isSmoke ? 1 : 5, () => killBrowser(open, browser, { lost, left }));
    print(`the leader’s browser with ${lost} of the tabs (target: 5,000)`, lost + left, killed);
    console.log(`\nChromium ${browser.version()}`);
  } finally {
    await browser.close();
    await site.close();
  }
}

async function crash(tabs, stalls) {
  await repeat(stalls, () => tabs.stall(STALL_MS));
  const tookMs = await tabs.failover(crashPage);
  await tabs.close();
  return tookMs;
}

async function killBrowser(open, survivor, { lost, left }) {
  const server = await chromium.launchServer(headlessOptions());
  try {
    const tabs = await open(lost, await chromium.connect(server.wsEndpoint()));
    const tookMs = await tabs.failoverTo(survivor, left, () => server.kill());
    await tabs.close();
    return tookMs;
  } finally {
    await server.kill();
  }
}

async function repeat(times, measure) {
  const values = [];
  while (values.length < times) values.push(await measure());
  return values;
}

function print(what, size, values) {
  row([what, size, values.length, spread(values), spread([quantile(values, 0.99)])]);
}
