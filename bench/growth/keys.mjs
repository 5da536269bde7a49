// @ts-check
import { row, table } from '../statistics.mjs';
import { launchBrowser } from '../tabs/browser.mjs';
import { openSite } from '../tabs/site.mjs';
import { ask } from './tabs.mjs';

/** @param {import('./ratios.mjs').Options} options */
export async function run({ isSmoke }) {
  console.log('\n### Three tabs open keys of one `shared()`, against a key among the fewest\n');
  table(['keys', 'seconds', 'CPU ms per key', 'ratio'], []);
  const site = await openSite();
  const browser = await launchBrowser({ protocolTimeout: 180_000 });

  try {
    let usualMs;
    for (const count of isSmoke ? [2] : [10, 100, 200]) {
      const tabs = await browser.openAll(site.url('growth'), { count: 3, report: () => undefined });
      const [cpuBefore, startedAt] = [await browser.cpuMs(), performance.now()];
      await Promise.all(tabs.map((tab) => ask(tab, 'openKeys', count)));

      const seconds = (performance.now() - startedAt) / 1000;
      const eachMs = ((await browser.cpuMs()) - cpuBefore) / count;
      usualMs ??= eachMs;
      row([count, seconds.toFixed(1), eachMs.toFixed(0), `${(eachMs / usualMs).toFixed(1)} ×`]);
      await browser.closeTabs();
    }
  } finally {
    await browser.close();
    await site.close();
  }
}
