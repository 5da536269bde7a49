import type { Browser } from './browser.ts';
import { Heartbeat } from './heartbeat.ts';
import { PageClock } from './page-clock.ts';

/** What the nodes of one page or worker share. Another copy of the library has its own. */
export interface Page {
  readonly clock: PageClock;
  readonly heartbeat: Heartbeat;
}

/** Each node has a `Browser` of its own, but a page has only one lock manager. */
const pages = new WeakMap<Browser['locks'], Page>();

export function pageOf(browser: Browser): Page {
  const page: Page = pages.get(browser.locks) ?? {
    clock: new PageClock(),
    heartbeat: new Heartbeat(browser, () => page.clock.onWake()),
  };
  pages.set(browser.locks, page);
  return page;
}
