// Calls to Doyen's worker travel in batches, but take two hops in each direction where a
// SharedWorker takes one. Sequential calls pay that in full.
import { spread, table } from './statistics.mjs';
import { launchBrowser } from './tabs/browser.mjs';
import { printFeedConnections, printFeedCpu, printFeedSpeed } from './tabs/feeds.mjs';
import { openSite } from './tabs/site.mjs';

const SETUPS = {
  page: '`shared()`, in the page',
  worker: '`shared()`, in a worker',
  comlinkPage: 'Web Locks and comlink, in the page',
  comlinkWorker: 'Web Locks and comlink, in a worker',
  sharedWorker: 'SharedWorker and comlink',
};
const PARALLEL = 32;
const FULL = {
  runs: 5,
  calls: 4000,
  events: 30_000,
  burst: 10_000,
  singleEvents: 200,
  warmUpEvents: 10,
  pacedEvents: 50,
  quietTabs: 8,
  // This outlasts the 5 s after which a feed may ask the server about a cursor.
  quietMs: 6000,
};
const SMOKE = {
  runs: 1,
  calls: 32,
  events: 100,
  burst: 100,
  singleEvents: 3,
  warmUpEvents: 1,
  pacedEvents: 2,
  quietTabs: 2,
  quietMs: 0,
};

/** Measures `shared()`: the only tab, throughput, large results, events and feeds. */
export async function run({ isSmoke }) {
  // Otherwise Chromium copies every WebSocket message to Puppeteer, which slows a burst.
  const browser = await launchBrowser({ networkEnabled: false });
  const site = await openSite();
  const openTab = (page = 'resource') => browser.open(site.url(page), () => undefined);
  try {
    for (const print of [
      printOnlyTab,
      printThroughput,
      printLargeResults,
      printEvents,
      printFeedSpeed,
      printFeedCpu,
      printFeedConnections,
    ]) {
      await print(openTab, isSmoke ? SMOKE : FULL, browser);
      await browser.closeTabs();
    }
  } finally {
    await browser.close();
    await site.close();
  }
}

/** Calls a method of `bench` in tabs/page/resource.mjs or events.mjs. */
function ask(tab, ...args) {
  return tab.evaluate((method, ...rest) => globalThis.bench[method](...rest), ...args);
}

/**
 * Each run loads a new tab once the previous one has closed. The setups share one bundle, so the
 * time to the first answer starts after the page has loaded. It leaves out the library's download
 * and parsing.
 */
async function printOnlyTab(openTab, { runs, calls }) {
  const rows = Object.keys(SETUPS).map((setup) => ({ setup, times: [], rates: [[], []] }));
  for (let turn = 0; turn < runs; turn += 1) {
    for (const { setup, times, rates } of rows) {
      const tab = await openTab();
      // A broker that outlived its tab would send the next tab's calls to the closed one.
      const name = `${setup}-${turn}`;
      times.push(await ask(tab, 'timeOpen', setup, name));
      rates[0].push(await ask(tab, 'callRate', name, calls / 4, 1));
      rates[1].push(await ask(tab, 'callRate', name, calls, PARALLEL));
      await tab.close();
    }
  }
  table(
    [
      'the only tab',
      'ms from load to the first answer',
      'sequential calls per second',
      `${PARALLEL} in flight`,
    ],
    rows.map(({ setup, times, rates }) => [
      SETUPS[setup],
      ...[times, ...rates].map((values) => spread(values)),
    ]),
  );
  console.log();
}

async function printThroughput(openTab, { runs, calls }) {
  const [leader, follower] = [await openTab(), await openTab()];
  const columns = [
    [follower, 1],
    [follower, PARALLEL],
    [leader, PARALLEL],
  ];
  const rows = Object.keys(SETUPS).map((setup) => ({ setup, rates: columns.map(() => []) }));
  for (const { setup } of rows) {
    for (const tab of [leader, follower]) await ask(tab, 'open', setup);
    await ask(follower, 'callRate', setup, calls, PARALLEL);
  }
  // The setups alternate, so that changes in system load affect all of them.
  for (let turn = 0; turn < runs; turn += 1) {
    for (const { setup, rates } of rows) {
      for (const [column, [tab, parallel]] of columns.entries())
        rates[column].push(
          await ask(tab, 'callRate', setup, parallel > 1 ? calls : calls / 4, parallel),
        );
    }
  }
  table(
    ['calls per second', 'sequential', `${PARALLEL} in flight`, `${PARALLEL}, from the leader`],
    rows.map(({ setup, rates }) => [SETUPS[setup], ...rates.map((values) => spread(values))]),
  );
}

async function printLargeResults(openTab, { runs }) {
  const [leader, follower] = [await openTab(), await openTab()];
  const setups = ['worker', 'comlinkWorker', 'sharedWorker'];
  const rows = setups.map((setup) => ({ setup, times: [], leaderTimes: [] }));
  for (const { setup } of rows) {
    for (const tab of [leader, follower]) await ask(tab, 'open', setup);
    await ask(follower, 'timeRows', setup, runs);
  }
  for (let turn = 0; turn < runs; turn += 1) {
    for (const { setup, times, leaderTimes } of rows) {
      const cpuMs = await leader.mainThreadMs(async () => {
        times.push(await ask(follower, 'timeRows', setup, runs));
      });
      leaderTimes.push(cpuMs / runs);
    }
  }
  console.log('\nMilliseconds per result of 10,000 rows.\n');
  table(
    ['', 'until the follower has it', "CPU of the leader's main thread"],
    rows.map(({ setup, times, leaderTimes }) => [
      SETUPS[setup],
      spread(times),
      spread(leaderTimes, 1),
    ]),
  );
}

async function printEvents(openTab, { runs, events }) {
  const tabs = [];
  while (tabs.length < 3) {
    tabs.push(await openTab('events'));
    await ask(tabs.at(-1), 'open');
  }
  const rows = [
    { label: '`emit()`', sender: 'doyen', times: [[], []] },
    { label: "a topic's `emit()`", sender: 'topic', times: [[], []] },
    { label: 'bare BroadcastChannel', sender: 'channel', times: [[], []] },
  ];
  for (let turn = 0; turn < runs; turn += 1) {
    for (const { sender, times } of rows) {
      for (const [column, isSpread] of [false, true].entries()) {
        for (const tab of tabs) await ask(tab, 'expect', events);
        const startedAt = await ask(tabs[0], 'send', sender, events, isSpread);
        const ends = await Promise.all(
          tabs.map((tab) => tab.evaluate(() => globalThis.bench.done)),
        );
        times[column].push(Math.max(...ends) - startedAt);
      }
    }
  }
  console.log(`\nMilliseconds until three tabs have ${events.toLocaleString('en')} events.\n`);
  table(
    ['', 'sent in one task', 'each in its own task'],
    rows.map(({ label, times }) => [label, ...times.map((values) => spread(values))]),
  );
}
