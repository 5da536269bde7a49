import type { TestBrowser } from './browser.ts';
import { launchKillable } from './killable-chromium.ts';
import { launchChromium, type Tab } from './lifecycle-chromium.ts';

export async function launch(): Promise<TestBrowser<Tab>> {
  const chromium = await launchChromium({ throttleAfterS: 600 });
  /** Later tabs open next to this one so that they share its profile. */
  let first: Promise<Tab> | undefined;
  return {
    open: async (url) => {
      first ??= chromium.open('about:blank');
      return chromium.open(url, await first);
    },
    closeTabs: () => {
      first = undefined;
      return chromium.closeTabs();
    },
    close: () => chromium.close(),
    start: async ({ url, profile }) => {
      const killable = await launchKillable(profile);
      const [context] = killable.browser.contexts();
      await (await context?.newPage())?.goto(url);
      return killable;
    },
  };
}
