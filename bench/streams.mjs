import { median, spread, table } from './statistics.mjs';
import { launchBrowser } from './tabs/browser.mjs';
import { openSite } from './tabs/site.mjs';

const FRAME_MS = 30;
const FULL = { runs: 5, items: 5000 };
const SMOKE = { runs: 1, items: 50 };

/** Measures a stream to a busy tab, beside a bare BroadcastChannel. */
export async function run({ isSmoke }) {
  const browser = await launchBrowser();
  const site = await openSite();
  async function openTab() {
    const tab = await browser.open(site.url('streams'), () => undefined);
    await ask(tab, 'open');
    return tab;
  }

  try {
    // The first tab leads.
    await openTab();
    await printBusyTab(await openTab(), isSmoke ? SMOKE : FULL);
  } finally {
    await browser.close();
    await site.close();
  }
}

/** Calls a method of `bench` in tabs/page/streams.mjs. */
function ask(tab, ...args) {
  return tab.evaluate((method, ...rest) => globalThis.bench[method](...rest), ...args);
}

async function printBusyTab(follower, { runs, items }) {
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
