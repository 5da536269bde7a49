import type { Page } from 'playwright-core';

/** Clears the IndexedDB of a tab's site, for which the browser closes every connection to it. */
export async function closeDatabases(tab: Page): Promise<void> {
  const session = await tab.context().newCDPSession(tab);
  const { origin } = new URL(tab.url());
  await session.send('Storage.clearDataForOrigin', { origin, storageTypes: 'indexeddb' });
}
