// Calls to Doyen's worker travel in batches, but take two hops in each direction where a
// SharedWorker takes one. Sequential calls pay that in full.
import { setTimeout } from 'node:timers/promises';
import { spread, table } from './statistics.mjs';
import { launchBrowser } from './tabs/browser.mjs';
import { openSite } from './tabs/site.mjs';

const SETUPS = {
  page: '`shared()`, in the page',
  worker: '`shared()`, in a worker',
  comlinkPage: 'Web Locks and comlink, in the page',
  comlinkWorker: 'Web Locks and comlink, in a worker',
  sharedWorker: 'SharedWorker and comlink',
};
const PARALLEL = 32;
const FULL = { runs: 5, calls: 4000, idleTabs: 10, names: 10, windowMs: 5000, failoverTabs: 50 };
const SMOKE = { runs: 1, calls: 32, idleTabs: 2, names: 2, windowMs: 300, failoverTabs: 2 };

/** Measures `shared()`: throughput, large results, idle cost and failover among many tabs. */
export async function run({ isSmoke }) {
  const browser = await launchBrowser();
  const site = await openSite();
  const openTab = () => browser.open(site.url('resource'), () => undefined);
  try {
    for (const print of [printThroughput, printLargeResults, printIdleCost, printFailover]) {
      await print(openTab, isSmoke ? SMOKE : FULL);
      await browser.closeTabs();
    }
  } finally {
    await browser.close();
    await site.close();
  }
}

/** Calls a method of `bench` in tabs/page/resource.mjs. */
function ask(tab, ...args) {
  return tab.evaluate((method, ...rest) => globalThis.bench[method](...rest), ...args);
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

async function printIdleCost(openTab, { idleTabs, names, windowMs }) {
  const tabs = [];
  while (tabs.length < idleTabs) {
    const tab = await openTab();
    tabs.push(tab);
    await Promise.all(
      Array.from({ length: names }, (_, index) => ask(tab, 'open', 'page', `idle-${index}`)),
    );
  }
  await setTimeout(windowMs);
  const rates = await Promise.all(tabs.map((tab) => ask(tab, 'messageRate', windowMs)));
  const workers = tabs.map((tab) => tab.workerCount);
  const sum = (values) => Math.round(values.reduce((total, value) => total + value));
  console.log(`\n${names} names in ${idleTabs} idle tabs.\n`);
  table(
    ['messages per second', 'timer workers', 'most in one page'],
    [[sum(rates), sum(workers), Math.max(...workers)]],
  );
}

async function printFailover(openTab, { runs, failoverTabs }) {
  const tabs = [];
  const times = { closed: [], crashed: [] };
  for (let turn = 0; turn < runs; turn += 1) {
    for (const [fault, list] of Object.entries(times)) {
      while (tabs.length < failoverTabs) {
        tabs.push(await openTab());
        await ask(tabs.at(-1), 'open', 'worker');
      }
      const leads = await Promise.all(tabs.map((tab) => ask(tab, 'isLeader')));
      const [leader] = tabs.splice(leads.indexOf(true), 1);
      const inject = fault === 'closed' ? () => leader.close() : await leader.crashing();
      const former = await ask(tabs.at(-1), 'who');
      const startedAt = performance.now();
      const answered = ask(tabs.at(-1), 'untilOther', former).then(() => performance.now());
      const [answeredAt] = await Promise.all([answered, inject()]);
      list.push(answeredAt - startedAt);
    }
  }
  console.log(
    `\nMilliseconds until the next leader's worker answers, among ${failoverTabs} tabs.\n`,
  );
  table(
    ['leader', 'first answer'],
    Object.entries(times).map(([fault, list]) => [fault, spread(list)]),
  );
}
