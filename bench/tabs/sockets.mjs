import { setTimeout } from 'node:timers/promises';
import { table } from '../statistics.mjs';
import { until } from '../until.mjs';
import { launchBrowser } from './browser.mjs';
import { newRoom, PROVIDERS, untilSynced } from './documents.mjs';

/** Time for redundant sockets to close. */
const SETTLED_MS = 3000;

/** Counts the server connections from one browser's tabs. */
export async function printSockets({ site, count }) {
  const rows = [];
  const browser = await launchBrowser();
  try {
    for (const [contender, label] of Object.entries(PROVIDERS)) {
      site.takeMostOpen();
      const url = site.url('document', { contender, room: newRoom() });
      const tabs = await browser.openAll(url, { count, report: () => undefined });
      await untilSynced(tabs);
      await setTimeout(SETTLED_MS);
      rows.push([label, site.open, site.takeMostOpen()]);
      await browser.closeTabs();
      await until(() => site.open === 0, 'no sockets');
    }
  } finally {
    await browser.close();
  }
  console.log(`\n### ${count} tabs have one document open\n`);
  table(['', 'sockets at the server', 'peak'], rows);
}
