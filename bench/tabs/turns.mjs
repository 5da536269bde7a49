import { launchBrowser } from './browser.mjs';
import { CONTENDERS } from './contenders.mjs';

/**
 * Calls `once` for each contender `runs` times in one browser. The order rotates, so changes in
 * system load affect all contenders equally. `launchOptions` are Puppeteer's.
 */
export async function takeTurns(runs, once, names = Object.keys(CONTENDERS), launchOptions = {}) {
  const results = new Map(names.map((contender) => [contender, []]));
  const browser = await launchBrowser(launchOptions);
  try {
    for (let turn = 0; turn < runs * names.length; turn += 1) {
      const run = Math.floor(turn / names.length);
      const contender = names[(turn + run) % names.length];
      results.get(contender).push(await once({ browser, contender }));
      await browser.closeTabs();
    }
  } finally {
    await browser.close();
  }
  return results;
}
