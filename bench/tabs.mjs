// Every library uses its defaults, and hidden tabs are throttled as they are for real users. A
// failover that never happens is tried only once. Opening many tabs at once mostly measures page
// startup.
import { printAims } from './tabs/aims.mjs';
import { launchBrowser } from './tabs/browser.mjs';
import { printBundles } from './tabs/bundles.mjs';
import { printFailover } from './tabs/failover.mjs';
import { printHiddenHang } from './tabs/hidden-hang.mjs';
import { printOpening } from './tabs/opening.mjs';
import { printSharedWorker } from './tabs/shared-worker.mjs';
import { openSite } from './tabs/site.mjs';

/** Needs extra runs, because Chromium's process startup time varies by a factor of two. */
const OPENING_RUNS = 15;

/** Compares Doyen with other libraries for tabs in one browser. */
export async function run({ isSmoke, isSmall }) {
  const runs = isSmoke ? 1 : 5;
  const site = await openSite();
  try {
    if (!isSmoke) console.log(`${await chromiumVersion()}. Medians of ${runs} (min–max).`);
    const failover = await printFailover({ site, runs, isSmoke });
    if (!isSmoke) await printHiddenHang({ site, runs });
    if (!isSmoke) await printSharedWorker({ site });
    const opening =
      isSmoke || isSmall ? null : await printOpening({ site, runs: OPENING_RUNS, count: 12 });
    await printBundles();
    const all = [...failover, ...(opening ? [['tabs opened at once', opening]] : [])];
    printAims(new Map(all.map(timesOnly)));
  } finally {
    await site.close();
  }
}

function timesOnly([scenario, results]) {
  const times = [...results].map(([contender, list]) => [
    contender,
    list.map(({ tookMs }) => tookMs),
  ]);
  return [scenario, new Map(times)];
}

async function chromiumVersion() {
  const browser = await launchBrowser();
  try {
    return await browser.version();
  } finally {
    await browser.close();
  }
}
