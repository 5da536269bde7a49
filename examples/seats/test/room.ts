import { readFileSync } from 'node:fs';
import { createSecret } from '@doyen/room';
import type { BrowserContext, Page } from 'playwright-core';
import { expect, vi } from 'vitest';
import type { DiskProfiles } from '../../../test-support/browsers/disk-profiles.ts';
import { bundleApp, Site } from '../../../test-support/site.ts';
import { PATIENTLY } from '../../common/tabs.ts';
import type { Customer, Report } from './page.ts';

declare const customer: Customer;

const SECRET = createSecret();
const html = readFileSync(new URL('../index.html', import.meta.url), 'utf8');
const app = await bundleApp(new URL('page.ts', import.meta.url), {
  html: () => html.replace('main.ts', 'page.js'),
});

/**
 * Browser contexts that share nothing but a signaling server, and a record of what they were told.
 */
export class Room {
  readonly #reports: Report[] = [];
  readonly #browser: DiskProfiles;
  readonly #site: Site;
  pages: Page[] = [];

  static async open(browser: DiskProfiles): Promise<Room> {
    const site = await Site.listen(app);
    site.startSignaling();
    return new Room(browser, site);
  }

  private constructor(browser: DiskProfiles, site: Site) {
    this.#browser = browser;
    this.#site = site;
  }

  reports<Type extends Report['type']>(type: Type) {
    return this.#reports.filter((each): each is Report & { type: Type } => each.type === type);
  }

  /** Opens a tab in `context`, or on a new device, and waits until it has the state. */
  async enter(context?: BrowserContext): Promise<Page> {
    const page = await (context ?? this.#browser).newPage();
    await page.exposeFunction('report', (entry: Report) => void this.#reports.push(entry));
    page.on('pageerror', ({ message }) =>
      this.#reports.push({ type: 'error', owner: '', message }),
    );
    await page.goto(`${this.#site.origin}/#room=${SECRET}`);
    await page.waitForFunction('globalThis.customer !== undefined');
    this.pages.push(page);
    return page;
  }

  /** Waits until `pages` agree on a host among them. */
  host(pages = this.pages): Promise<Page> {
    return vi.waitFor(async () => {
      const views = await Promise.all(
        pages.map((page) =>
          page.evaluate(() => [customer.node.id, customer.node.leadership.current?.id]),
        ),
      );
      const host = pages[views.findIndex(([id]) => views.every(([, leader]) => leader === id))];
      return host ?? expect.fail(`No common host: ${JSON.stringify(views)}`);
    }, PATIENTLY);
  }

  async reload(page: Page): Promise<void> {
    await page.reload();
    await page.waitForFunction('globalThis.customer !== undefined');
  }

  async remove(page: Page, how: 'close' | 'crash'): Promise<void> {
    this.pages = this.pages.filter((other) => other !== page);
    if (how === 'close') return page.close();
    const session = await page.context().newCDPSession(page);
    const crashed = page.waitForEvent('crash');
    // The page crashes before it can reply.
    session.send('Page.crash').catch(() => undefined);
    await crashed;
  }

  async close(): Promise<void> {
    await this.#browser.close();
    await this.#site.close();
  }
}

/**
 * Returns a switch that makes Chromium drop a page's UDP packets and stall its signaling socket.
 * It only affects connections that are opened later.
 */
export async function installNetworkSwitch(
  page: Page,
): Promise<(offline: boolean) => Promise<unknown>> {
  const session = await page.context().newCDPSession(page);
  await session.send('Network.enable');
  const setOffline = (offline: boolean) =>
    session.send('Network.emulateNetworkConditions', {
      offline,
      packetLoss: offline ? 100 : 0,
      // Without any latency, Chromium would not intercept the sockets.
      latency: 1,
      downloadThroughput: -1,
      uploadThroughput: -1,
    });
  await setOffline(false);
  return setOffline;
}
