import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import { WebSocketServer } from 'ws';
import { median, spread, table } from './statistics.mjs';
import { launchBrowser } from './tabs/browser.mjs';
import { openSite } from './tabs/site.mjs';

const FRAME_MS = 30;
const READERS = 3;
const FULL = { runs: 5, items: 5000, burst: 30_000, tabCounts: [1, 10], outageMs: 60_000 };
const SMOKE = { runs: 1, items: 50, burst: 50, tabCounts: [1], outageMs: 100 };

/** Measures streams to a busy tab and in a burst, and connection attempts during an outage. */
export async function run({ isSmoke }) {
  const browser = await launchBrowser();
  const site = await openSite();
  async function openTabs(count, ...firstCall) {
    const tabs = [];
    while (tabs.length < count) {
      tabs.push(await browser.open(site.url('streams'), () => undefined));
      await ask(tabs.at(-1), ...firstCall);
    }
    return tabs;
  }
  try {
    for (const print of [printBusyTab, printBurst, printAttempts]) {
      await print(openTabs, isSmoke ? SMOKE : FULL);
      await browser.closeTabs();
    }
  } finally {
    await browser.close();
    await site.close();
  }
}

/** Calls a method of `bench` in tabs/page/streams.mjs. */
function ask(tab, ...args) {
  return tab.evaluate((method, ...rest) => globalThis.bench[method](...rest), ...args);
}

async function printBusyTab(openTabs, { runs, items }) {
  const [, follower] = await openTabs(2, 'open');
  const times = { channel: [], stream: [] };
  for (let turn = 0; turn < runs; turn += 1) {
    for (const [reader, list] of Object.entries(times))
      list.push(await ask(follower, 'readWhileBusy', reader, items, FRAME_MS));
  }
  const ratio = median(times.stream) / median(times.channel);
  console.log(`Milliseconds for ${items} items to reach a tab with frames of ${FRAME_MS} ms.\n`);
  table(
    ['bare BroadcastChannel', 'stream', 'ratio', 'target (max)'],
    [[spread(times.channel), spread(times.stream), `${ratio.toFixed(2)} ×`, '2 ×']],
  );
}

async function printBurst(openTabs, { runs, burst }) {
  const { server, url } = await listen();
  let subscriptions = 0;
  let startedAt;
  server.on('connection', (socket) =>
    socket.on('message', () => {
      subscriptions += 1;
      if (subscriptions % READERS !== 0) return;
      startedAt = performance.now();
      for (let seq = 1; seq <= burst; seq += 1) socket.send(JSON.stringify({ seq }));
    }),
  );
  const tabs = await openTabs(READERS, 'connect', url);
  const [times, results] = [[], []];
  for (let turn = 0; turn < runs; turn += 1) {
    results.push(...(await Promise.all(tabs.map((tab) => ask(tab, 'readFeed', url, burst)))));
    times.push(performance.now() - startedAt);
  }
  server.close();
  const errors = new Set(results.flatMap(({ error }) => error ?? []));
  console.log(`\nA burst of ${burst} socket messages to ${READERS} tabs, without \`resume\`.\n`);
  table(
    ['items per tab', 'ms', 'errors'],
    [
      [
        spread(results.map(({ received }) => received)),
        spread(times),
        [...errors].join() || 'none',
      ],
    ],
  );
}

/** Each group of tabs has its own server, so that they can sit through one outage together. */
async function printAttempts(openTabs, { tabCounts, outageMs }) {
  let isDown = false;
  const groups = [];
  for (const tabs of tabCounts) {
    const group = { tabs, attempts: 0 };
    const verifyClient = () => {
      if (isDown) group.attempts += 1;
      return !isDown;
    };
    groups.push(Object.assign(group, await listen({ verifyClient })));
    await openTabs(tabs, 'connect', group.url);
  }
  isDown = true;
  for (const { server } of groups) for (const socket of server.clients) socket.terminate();
  await setTimeout(outageMs);
  for (const { server } of groups) server.close();
  console.log(`\nConnection attempts during an outage of ${outageMs / 1000} s.\n`);
  table(
    ['tabs', 'attempts'],
    groups.map(({ tabs, attempts }) => [tabs, attempts]),
  );
}

async function listen(options) {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0, ...options });
  await once(server, 'listening');
  return { server, url: `ws://127.0.0.1:${server.address().port}` };
}
