// Each provider uses its defaults, once on a plain WebSocket and once on `sharedSocket()`. The
// servers run in this process, on loopback.
import { printSocketSizes } from './tabs/bundles.mjs';
import { printBurst, printLoading, printTyping } from './tabs/documents.mjs';
import { printHocuspocusBurst, printHocuspocusSockets } from './tabs/hocuspocus.mjs';
import { openSite } from './tabs/site.mjs';

/** Needs extra runs, because Chromium's process startup time varies by a factor of two. */
const LOADING_RUNS = 15;

/** Compares Yjs providers on a shared socket with the same providers on their own. */
export async function run({ isSmoke }) {
  const site = await openSite();
  try {
    await printHocuspocusSockets({ site, tabs: isSmoke ? 2 : 5, documents: 4 });
    await printTyping({ site, keystrokes: isSmoke ? 3 : 50, corrections: 5000 });
    await printSocketSizes();
    await printLoading({ site, runs: isSmoke ? 1 : LOADING_RUNS, isSmoke });
    await printBurst({ site, runs: isSmoke ? 1 : 5, updates: isSmoke ? 100 : 10_000 });
    await printHocuspocusBurst({ site, runs: isSmoke ? 1 : 5, updates: isSmoke ? 100 : 5000 });
  } finally {
    await site.close();
  }
}
