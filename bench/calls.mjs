// A call after a silence takes Doyen two round trips, because the caller probes the leader first.
// After a crash, both libraries get the lock at about the same time, but Doyen's new leader
// announces its term, services and state before it answers.
import { median, quantile, spread, table } from './statistics.mjs';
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
/** The libraries that support failover. */
const ELECTED = ['doyen', 'tab-election'];
const PARALLEL = 32;
const LIMIT_MS = 20_000;
/** Long enough that a Doyen caller probes the leader before it sends. */
const QUIET_MS = 100;

/** Only a smoke run reuses its browser. */
let sharedBrowser;

/** Measures calls between tabs: latency, throughput and failover. */
export async function run({ isSmoke }) {
  const count = isSmoke ? 200 : 5000;
  const runs = isSmoke ? 1 : 5;
  const site = await openSite();
  if (isSmoke) sharedBrowser = await launchBrowser();
  try {
    const results = new Map(Object.keys(WAYS).map((way) => [way, []]));
    for (let turn = 0; turn < runs; turn += 1) {
      // Rotate the order, so that no library always runs first.
      const ways = [...results.keys()];
      ways.push(...ways.splice(0, turn % ways.length));
      for (const way of ways) results.get(way).push(await measure({ site, way, count }));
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
    await sharedBrowser?.close();
    await site.close();
  }
}

function printCalls(results, count) {
  const all = (way, key) => results.get(way).flatMap((result) => result[key]);
  const ratio = (way, baseline, key) =>
    `${(median(all(way, key)) / median(all(baseline, key))).toFixed(2)} ×`;
  console.log(
    `Latency of one call in milliseconds: ${count} calls in a row, and single calls after ${QUIET_MS} ms of silence.\n`,
  );
  table(
    ['', 'p50', 'p99', 'p50 vs. bare channel', 'p50 after silence', 'vs. bare channel'],
    Object.entries(WAYS).map(([way, label]) => [
      label,
      median(all(way, 'times')).toFixed(3),
      quantile(all(way, 'times'), 0.99).toFixed(3),
      ratio(way, 'channel', 'times'),
      median(all(way, 'quietTimes')).toFixed(3),
      ratio(way, 'channel', 'quietTimes'),
    ]),
  );
  console.log(`\nThroughput with ${PARALLEL} calls in flight.\n`);
  table(
    ['', 'calls per second', 'vs. comlink'],
    Object.entries(WAYS).map(([way, label]) => [
      label,
      spread(all(way, 'rate')),
      ratio(way, 'comlink', 'rate'),
    ]),
  );
}

async function measure({ site, way, count }) {
  return withTabs({ site, way, tabs: 2 }, async (_, caller) => {
    const latency = (...args) =>
      caller.evaluate((...given) => globalThis.measureCalls(...given), ...args);
    // Each measurement follows a warm-up of the same kind.
    await latency(count / 10);
    const times = await latency(count);
    const quietTimes = await latency(count / 200, QUIET_MS);
    await measureRate(caller, count / 5);
    return { times, quietTimes, rate: await measureRate(caller, count) };
  });
}

function measureRate(caller, count) {
  return caller.evaluate((...args) => globalThis.measureRate(...args), count, PARALLEL);
}

async function crash({ site, way }) {
  return withTabs({ site, way, tabs: 3 }, async (leader, caller) => {
    const id = await caller.evaluate(() => globalThis.askWho());
    // Chromium throttles the timers of a hidden tab to one per second, which would delay the
    // polling.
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

/** Runs `work` with tabs opened sequentially in a fresh browser. */
async function withTabs({ site, way, tabs }, work) {
  const browser = sharedBrowser ?? (await launchBrowser());
  try {
    const opened = [];
    let entered = 0;
    const report = () => {
      entered += 1;
    };
    while (opened.length < tabs) {
      const url = site.url('calls', { way, cluster: 'bench', isFirst: opened.length === 0 });
      opened.push(await browser.open(url, report));
      await until(() => entered === opened.length, 'the page has entered');
    }
    return await work(...opened);
  } finally {
    await (sharedBrowser ? browser.closeTabs() : browser.close());
  }
}
