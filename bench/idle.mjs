// The CPU time of all of Chromium's processes, with ten tabs of which nine are hidden. The setups
// alternate, and each result is divided by that round's lock with a heartbeat. That is the rival
// that also replaces a hung leader among hidden tabs, which a bare lock does not.
import { setTimeout as sleep } from 'node:timers/promises';
import { createSignalingServer } from '@doyen/signaling/node';
import { spread, table } from './statistics.mjs';
import { launchBrowser } from './tabs/browser.mjs';
import { openSite } from './tabs/site.mjs';

const SETUPS = {
  lock: 'a bare Web Lock',
  heartbeat: 'a Web Lock with a heartbeat in a worker',
  job: 'one cluster',
  resources: 'ten `shared()` resources',
  topic: 'one topic',
  topics: 'a hundred topics',
  room: 'one room',
};
const FULL = { runs: 3, tabCount: 10, settleMs: 15_000, windowMs: 30_000 };
const SMOKE = { runs: 1, tabCount: 2, settleMs: 0, windowMs: 200 };

/** Measures what tabs cost while nothing happens. */
export async function run({ isSmoke, isSmall }) {
  const options = isSmoke ? SMOKE : { ...FULL, ...(isSmall && { windowMs: 10_000 }) };
  const site = await openSite();
  const signaling = createSignalingServer({ origins: [new URL(site.url('idle')).origin] });
  const { port } = await signaling.listen({ port: 0 });
  const url = site.url('idle', { signaling: `ws://127.0.0.1:${port}/v1` });
  const rows = Object.keys(SETUPS).map((setup) => ({ setup, percents: [] }));
  try {
    for (let turn = 0; turn < options.runs; turn += 1)
      for (const { setup, percents } of rows) percents.push(await measureTabs(url, setup, options));
  } finally {
    await signaling.close();
    await site.close();
  }
  const rival = rows.find(({ setup }) => setup === 'heartbeat').percents;
  const ratios = (percents) => percents.map((percent, turn) => percent / rival[turn]);
  table(
    [`${options.tabCount} idle tabs`, '% of a core', 'ratio to the lock with a heartbeat'],
    rows.map(({ setup, percents }) => [
      SETUPS[setup],
      spread(percents, 1),
      percents === rival ? '' : spread(ratios(percents), 1),
    ]),
  );
}

/** Returns the percentage of a core that a browser uses once every tab has run `setup`. */
export async function measureTabs(url, setup, { tabCount, settleMs, windowMs }) {
  const browser = await launchBrowser();
  try {
    for (let count = 0; count < tabCount; count += 1) {
      const tab = await browser.open(url, () => undefined);
      await tab.evaluate((name) => globalThis.bench[name](), setup);
    }
    await sleep(settleMs);
    const before = await browser.cpuMs();
    await sleep(windowMs);
    return (100 * ((await browser.cpuMs()) - before)) / windowMs;
  } finally {
    await browser.close();
  }
}
