import { quantile, table } from './statistics.mjs';
import { launchBrowser } from './tabs/browser.mjs';
import { versionOf } from './tabs/contenders.mjs';
import { figure } from './tabs/figure.mjs';
import { openSite } from './tabs/site.mjs';
import { until } from './until.mjs';

const WAYS = {
  channel: 'bare BroadcastChannel',
  doyen: 'Doyen, `service()`',
  comlink: `comlink ${versionOf('comlink')} over a MessagePort`,
  'tab-election': `tab-election ${versionOf('tab-election')}, \`call()\``,
};
/** Libraries whose calls the next leader answers after a crash; the others have no next leader. */
const ELECTED = ['doyen', 'tab-election'];
const PARALLEL = 32;
const LIMIT_MS = 20_000;

/** Calls from one tab to another, and how long they wait when the one that answers crashes. */
export async function run({ isSmoke }) {
  const count = isSmoke ? 200 : 5000;
  const runs = isSmoke ? 1 : 5;
  const site = await openSite();
  try {
    const results = new Map(Object.keys(WAYS).map((way) => [way, []]));
    for (let turn = 0; turn < runs; turn += 1) {
      for (const [way, list] of results) list.push(await measure({ site, way, count }));
    }
    printCalls(results, count);
    const crashes = new Map(ELECTED.map((way) => [way, []]));
    for (let turn = 0; turn < runs; turn += 1) {
      for (const [way, list] of crashes) list.push(await crash({ site, way }));
    }
    console.log('\nMilliseconds from the crash of the leader until the next one answers a call.\n');
    table(
      ['', 'first answer'],
      [...crashes].map(([way, times]) => [WAYS[way], figure(times, LIMIT_MS)]),
    );
  } finally {
    await site.close();
  }
}

function printCalls(results, count) {
  const timesOf = (way) => results.get(way).flatMap(({ times }) => times);
  const channelMs = quantile(timesOf('channel'), 0.5);
  console.log(
    `${count} calls from another tab a run; the rate is that of ${PARALLEL} at a time.\n`,
  );
  const rows = [...results].map(([way, list]) => {
    const [p50, p99] = [0.5, 0.99].map((share) => quantile(timesOf(way), share));
    const rates = figure(list.map(({ rate }) => rate));
    const ratio = `${(p50 / channelMs).toFixed(2)} ×`;
    return [WAYS[way], p50.toFixed(2), p99.toFixed(2), ratio, rates];
  });
  table(['', 'p50, ms', 'p99, ms', 'p50 to the bare channel', 'calls a second'], rows);
}

async function measure({ site, way, count }) {
  return withTabs({ site, way, tabs: 2 }, async (_, caller) => {
    await caller.evaluate((some) => globalThis.measureCalls(some), Math.ceil(count / 10));
    const times = await caller.evaluate((all) => globalThis.measureCalls(all), count);
    const rate = await caller.evaluate((...how) => globalThis.measureRate(...how), count, PARALLEL);
    return { times, rate };
  });
}

async function crash({ site, way }) {
  return withTabs({ site, way, tabs: 3 }, async (leader, caller) => {
    const id = await caller.evaluate(() => globalThis.askWho());
    // Chromium throttles the timers of a hidden tab to one per second, which would delay the polling.
    await caller.show();
    const act = await leader.crashing();
    const answered = caller
      .evaluate((former) => globalThis.untilOther(former), id)
      .then(() => performance.now());
    const crashedAt = performance.now();
    const [answeredAt] = await Promise.all([answered, act()]);
    return answeredAt - crashedAt;
  });
}

/** Tabs of a browser of their own, opened one after the other. */
async function withTabs({ site, way, tabs }, work) {
  const browser = await launchBrowser();
  try {
    const opened = [];
    let entered = 0;
    const told = () => {
      entered += 1;
    };
    while (opened.length < tabs) {
      const url = site.url('calls', { way, cluster: 'bench', isFirst: opened.length === 0 });
      opened.push(await browser.open(url, told));
      await until(() => entered === opened.length, 'the page has entered');
    }
    return await work(...opened);
  } finally {
    await browser.close();
  }
}
