// @ts-check
import { row, table } from '../statistics.mjs';
import { launchBrowser } from '../tabs/browser.mjs';
import { openSite } from '../tabs/site.mjs';
import { datasets } from './data.mjs';
import { printRatios } from './ratios.mjs';

/** @typedef {import('./ratios.mjs').Options} Options */
/** @typedef {Awaited<ReturnType<typeof launchBrowser>>} Browser */
/** @typedef {Awaited<ReturnType<Browser['open']>>} Tab */

/** @param {Options} options */
export async function run(options) {
  const site = await openSite();
  const browser = await launchBrowser({ protocolTimeout: 180_000 });
  const openTab = () => browser.open(site.url('growth'), () => undefined);

  try {
    // The first tab leads.
    await ask(await openTab(), 'open');
    const follower = await openTab();
    await ask(follower, 'open');
    const title = 'Between two tabs of Chromium, against a BroadcastChannel';
    await printRatios(title, comparisons(browser, follower, options), options);

    await browser.closeTabs();
    await printKeys(browser, site.url('growth'), options);
  } finally {
    await browser.close();
    await site.close();
  }
}

/**
 * @param {Browser} browser
 * @param {Tab} follower
 * @param {Options} options
 * @returns {AsyncGenerator<import('./ratios.mjs').Comparison>}
 */
async function* comparisons(browser, follower, options) {
  /** @param {string} reader @param {number} count */
  const timed = (reader, count) => async () => {
    const before = await browser.cpuMs();
    await ask(follower, 'read', reader, count);
    return (await browser.cpuMs()) - before;
  };
  // The browser reports its CPU time in steps of 10 ms, which one transfer would not fill.
  const count = options.isSmoke ? 1 : 20;

  for (const { name, items } of datasets(options)) {
    await ask(follower, 'load', items);
    for (const reader of ['call', 'call in a worker', 'published value']) {
      const [bare, doyen] = [timed('bare whole', count), timed(reader, count)];
      yield { name: `${reader}, ${name}, ${count} times`, bare, doyen };
    }
    for (const reader of ['stream', 'emit()', 'topic', 'feed']) {
      yield { name: `${reader}, ${name}`, bare: timed('bare each', 1), doyen: timed(reader, 1) };
    }
  }
}

/** @param {Browser} browser @param {string} url @param {Options} options */
async function printKeys(browser, url, { isSmoke }) {
  console.log('\n### Three tabs open keys of one `shared()`, against a key among the fewest\n');
  table(['keys', 'seconds', 'CPU ms per key', 'ratio'], []);

  let usualMs;
  for (const count of isSmoke ? [2] : [10, 100, 200]) {
    const tabs = await browser.openAll(url, { count: 3, report: () => undefined });
    const [cpuBefore, startedAt] = [await browser.cpuMs(), performance.now()];
    await Promise.all(tabs.map((tab) => ask(tab, 'openKeys', count)));

    const seconds = (performance.now() - startedAt) / 1000;
    const eachMs = ((await browser.cpuMs()) - cpuBefore) / count;
    usualMs ??= eachMs;
    row([count, seconds.toFixed(1), eachMs.toFixed(0), `${(eachMs / usualMs).toFixed(1)} ×`]);
    await browser.closeTabs();
  }
}

/**
 * Calls a method of `bench` in tabs/page/growth.mjs.
 *
 * @param {Tab} tab
 * @param {unknown[]} args
 */
function ask(tab, ...args) {
  /** @param {string} method @param {unknown[]} rest */
  const call = (method, ...rest) => Reflect.get(globalThis, 'bench')[method](...rest);
  return tab.evaluate(call, ...args);
}
