// Crashes are detected faster over WebRTC because the signaling server reports the lost connection.
// Members that use only `websocket()` get no such hint.
import { chromium } from 'playwright-core';
import { chromiumOptions } from '../test-support/browsers/chromium-options.mjs';
import { chromium as chromiumProgram } from '../test-support/browsers/programs.mjs';
import { provide } from '../test-support/programs/program.mjs';
import { startSite } from './demo-site.mjs';
import { closePage, crashPage, Tabs } from './mesh-tabs.mjs';
import { startSocketSite } from './socket-site.mjs';
import { spread, table } from './statistics.mjs';

const COLUMNS = [
  'tabs',
  'all join at once, loading included',
  'one more joins',
  'leader’s page closes',
  'leader’s renderer crashes',
];

/** Measures join and failover times for real tabs in separate browser contexts. */
export async function run({ isSmoke }) {
  await provide(chromiumProgram);
  const browser = await chromium.launch(chromiumOptions());
  const site = await startSite();
  const socketSite = await startSocketSite();
  try {
    const sizes = isSmoke ? [2] : [2, 4, 8];
    const runs = isSmoke ? 1 : 5;
    const rows = [];
    for (const size of sizes) rows.push([size, ...(await figures({ browser, site, size, runs }))]);
    for (const size of sizes) {
      const options = { browser, site: socketSite, isRelayed: true, size, runs };
      rows.push([`${size}, only \`websocket()\``, ...(await figures(options))]);
    }
    console.log(`Median of ${runs} (min–max), in milliseconds.\n`);
    table(COLUMNS, rows);
    console.log(`\nChromium ${browser.version()}`);
  } finally {
    await browser.close();
    await site.close();
    await socketSite.close();
  }
}

async function figures({ browser, site, isRelayed = false, size, runs }) {
  const joins = [];
  const additions = [];
  const closes = [];
  const crashes = [];
  for (let run = 0; run < runs; run += 1) {
    const tabs = new Tabs(browser, { url: site.url(`bench-${size}-${run}`), size, isRelayed });
    joins.push(await tabs.open());
    closes.push(await tabs.failover(closePage));
    additions.push(await tabs.add());
    crashes.push(await tabs.failover(crashPage));
    await tabs.close();
  }
  return [joins, additions, closes, crashes].map((values) => spread(values));
}
