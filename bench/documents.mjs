// One notes app runs on `sharedDocuments()`, and on a socket per tab with y-indexeddb, each as a
// script of its own. They take turns in Chromium, with a profile on disk. The Hocuspocus server
// runs in this process, on loopback. CPU times cover only the browser, with all of its processes.
import { printIdle, printLateEdits, printOneTab, printUse } from './documents/four-tabs.mjs';
import { printLibraries } from './documents/libraries.mjs';
import { printDocumentsSizes } from './tabs/bundles.mjs';
import { openSite } from './tabs/site.mjs';

const FULL = { runs: 3, keystrokes: 100, idleMs: 20_000, limitMs: 6000, counts: [100, 1000] };
const SMALL = { runs: 1, idleMs: 5000, counts: [30, 300] };
const SMOKE = { runs: 1, keystrokes: 3, idleMs: 100, limitMs: 500, counts: [2, 20] };

/** Compares `sharedDocuments()` with a provider per tab and y-indexeddb. */
export async function run({ isSmoke, isSmall }) {
  const site = await openSite();
  const { runs, keystrokes, idleMs, limitMs, counts } = {
    ...FULL,
    ...(isSmall && SMALL),
    ...(isSmoke && SMOKE),
  };
  try {
    await printUse({ site, runs, keystrokes });
    await printOneTab({ site, runs, keystrokes });
    await printIdle({ site, idleMs });
    await printLateEdits({ site, runs, limitMs });
    await printLibraries({ site, counts, idleMs });
    await printDocumentsSizes();
  } finally {
    await site.close();
  }
}
