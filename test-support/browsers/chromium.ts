import type { TestBrowser } from './browser.ts';
import { launchKillable } from './killable-chromium.ts';
import { launchChromium, type Tab } from './lifecycle-chromium.ts';

export async function launch(): Promise<TestBrowser<Tab>> {
  const chromium = await launchChromium({ throttleAfterS: 600 });
  /** Later tabs open next to this one. As in the other browsers, all tests share its profile. */
  const first = await chromium.open('about:blank');
  return {
    open: (url) => chromium.open(url, first),
    closeTabs: () => chromium.closeTabsBeside(first),
    close: () => chromium.close(),
    start: async ({ url, profile }) => {
      const killable = await launchKillable(profile);
      const [context] = killable.browser.contexts();
      await (await context?.newPage())?.goto(url);
      return killable;
    },
  };
}
