// Every setup reads JSON from a real WebSocket on loopback, with Doyen's default options. Times run
// from the server's send to a tab's listener, and a missed or repeated event fails the run.
import { setTimeout } from 'node:timers/promises';
import { median, spread, table } from '../statistics.mjs';
import { openFeedServer } from './feed-server.mjs';

const SETUPS = {
  socket: 'a socket per tab',
  emit: '`shared()` and `emit()`',
  feed: '`sharedFeed()`',
  compare: '`sharedFeed()` with `compare`, as in the guide',
};
/** Long enough for each event to arrive before the next is sent. */
const PAUSE_MS = 20;
/** A busy chat. Timers that fire between events cost nothing at the faster pace. */
const HUMAN_PAUSE_MS = 300;

const ratio = (values, base) => `${(median(values) / median(base)).toFixed(2)} ×`;

/** Prints how long a burst and a single event take to reach the slowest of three tabs. */
export async function printFeedSpeed(openTab, plan) {
  const rows = ['emit', 'feed', 'socket'].map((setup) => ({ setup, bursts: [], delays: [] }));

  // The setups alternate, so that changes in system load affect all of them.
  for (let turn = 0; turn < plan.runs; turn += 1) {
    for (const { setup, bursts, delays } of rows) {
      await withTabs(openTab, { setup, count: 3 }, async (server, tabs) => {
        delays.push(await timeSingleEvents(server, tabs, plan.singleEvents));
        bursts.push(await timeBurst(server, tabs, plan.burst));
      });
    }
  }

  const [baseline] = rows;
  const burst = `a burst of ${plan.burst.toLocaleString('en')}`;
  console.log();
  table(
    ['ms from a server to three tabs', burst, 'vs. `emit()`', 'median delay', 'vs. `emit()`'],
    rows.map(({ setup, bursts, delays }) => [
      SETUPS[setup],
      spread(bursts),
      ratio(bursts, baseline.bursts),
      spread(delays, 2),
      ratio(delays, baseline.delays),
    ]),
  );
}

/** Prints the CPU time of all of Chromium's processes per event, including what idle tabs use. */
export async function printFeedCpu(openTab, { runs, warmUpEvents, pacedEvents }, browser) {
  const rows = ['socket', 'emit', 'compare'].map((setup) => ({ setup, times: [] }));

  for (let turn = 0; turn < runs; turn += 1) {
    for (const { setup, times } of rows) {
      await withTabs(openTab, { setup, count: 3 }, async (server, tabs) => {
        // Meanwhile, the previous tabs' processes exit, which takes their time out of the total.
        await deliver(server, tabs, { count: warmUpEvents, pauseMs: HUMAN_PAUSE_MS });

        const beforeMs = await browser.cpuMs();
        await deliver(server, tabs, { count: pacedEvents, pauseMs: HUMAN_PAUSE_MS });
        times.push(((await browser.cpuMs()) - beforeMs) / pacedEvents);
      });
    }
  }

  const [baseline] = rows;
  console.log();
  table(
    [`three tabs, events ${HUMAN_PAUSE_MS} ms apart`, 'CPU ms per event', 'vs. a socket per tab'],
    rows.map(({ setup, times }) => [SETUPS[setup], spread(times, 1), ratio(times, baseline.times)]),
  );
}

/** Prints the server's count of sockets when no tab's cursor belongs to an event of the feed. */
export async function printFeedConnections(openTab, { quietTabs, quietMs }) {
  const rows = [];
  for (const setup of ['compare', 'feed', 'socket']) {
    await withTabs(openTab, { setup, count: quietTabs }, async (server, tabs) => {
      await setTimeout(quietMs);
      const whileQuiet = server.connections;

      // This also proves that every tab was being served.
      await timeBurst(server, tabs, 1);
      await setTimeout(quietMs);
      rows.push([SETUPS[setup], whileQuiet, server.connections]);
    });
  }

  console.log();
  table([`connections for ${quietTabs} tabs`, 'on a quiet feed', 'after its next event'], rows);
}

/** Opens tabs one by one. The global sequence number grows between their snapshots. */
async function withTabs(openTab, { setup, count }, measure) {
  const server = await openFeedServer();
  const tabs = [];
  try {
    while (tabs.length < count) {
      const tab = await openTab('feed');
      tabs.push(tab);
      server.skip();
      await tab.evaluate(
        (...args) => globalThis.bench.open(...args),
        setup,
        server.url,
        server.seq,
      );
    }

    await measure(server, tabs);
  } finally {
    await Promise.all(tabs.map((tab) => tab.close()));
    await server.close();
  }
}

async function timeSingleEvents(server, tabs, count) {
  const results = await deliver(server, tabs, { count, pauseMs: PAUSE_MS });
  const slowest = (_, index) => Math.max(...results.map(({ delays }) => delays[index]));
  return median(Array.from({ length: count }, slowest));
}

async function timeBurst(server, tabs, count) {
  const results = await deliver(server, tabs, { count });
  return Math.max(...results.map(({ totalMs }) => totalMs));
}

async function deliver(server, tabs, { count, pauseMs }) {
  for (const tab of tabs) {
    await tab.evaluate((range) => globalThis.bench.expect(range), { after: server.seq, count });
  }

  for (let sent = 0; sent < count; sent += 1) {
    server.send();
    if (pauseMs) await setTimeout(pauseMs);
  }

  return Promise.all(tabs.map((tab) => tab.evaluate(() => globalThis.bench.done)));
}
