import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { type Browser, type BrowserContext, chromium, type Page } from 'playwright-core';
import { expect, vi } from 'vitest';
import { headlessOptions } from '../../test-support/browsers/chromium-options.mjs';

export const FAULTS = ['closes', 'crashes', 'hangs'] as const;
/** Options for `expect.poll()` that allow for a failover on a busy machine. */
export const PATIENTLY = { timeout: 30_000 };

/** Chromium paints in software here, so a growing list is cheaper when it is out of view. */
const viewport = { width: 400, height: 200 };

/** Retries `check` until it passes. Unlike `expect.poll()`, this works in concurrent tests. */
export function eventually(check: () => unknown): Promise<unknown> {
  return vi.waitFor(check, { ...PATIENTLY, interval: 250 });
}

/** Opens tabs in one browser for the examples' tests. */
export class Tabs {
  readonly #context: BrowserContext;
  readonly #folder: string | undefined;
  readonly #url: string;

  static async launch(url: string): Promise<Tabs> {
    const folder = await mkdtemp(path.join(tmpdir(), 'doyen-example-'));
    const context = await chromium.launchPersistentContext(folder, {
      ...headlessOptions(),
      viewport,
    });
    return new Tabs(context, folder, url);
  }

  /** Opens tabs in a separate profile of a running browser. */
  static async inside(browser: Browser, url: string): Promise<Tabs> {
    return new Tabs(await browser.newContext({ viewport }), undefined, url);
  }

  private constructor(context: BrowserContext, folder: string | undefined, url: string) {
    this.#context = context;
    this.#folder = folder;
    this.#url = url;
  }

  /** Opens tabs sequentially, so the first is the oldest, and waits for each to see a leader. */
  async open(count: number, search = ''): Promise<Page[]> {
    const pages: Page[] = [];
    for (let index = 0; index < count; index += 1) {
      const page = await this.#context.newPage();
      await page.goto(this.#url + search);
      await page.waitForFunction(
        () =>
          Reflect.get(globalThis, 'node')?.leadership.current ||
          document.querySelector('[data-status=ready]'),
        undefined,
        // The default would make the browser render frames for as long as it waits.
        { polling: 50 },
      );
      pages.push(page);
    }
    return pages;
  }

  /** Opens tabs until there are three, and returns the leader and then the followers. */
  async trio(): Promise<[Page, Page, Page]> {
    const running = () => this.#context.pages().filter((page) => page.url().startsWith(this.#url));
    await this.open(3 - running().length);
    return vi.waitFor(async () => {
      const pages = running();
      const leads = await Promise.all(pages.map((page) => page.isVisible('[data-leader=true]')));
      expect(leads.filter(Boolean)).toHaveLength(1);
      return [...pages.splice(leads.indexOf(true), 1), ...pages] as [Page, Page, Page];
    }, PATIENTLY);
  }

  /** Breaks a tab. Returns a function that resumes it if it hangs, and otherwise disposes of it. */
  async inject(fault: (typeof FAULTS)[number], page: Page): Promise<() => Promise<unknown>> {
    const session = await this.#context.newCDPSession(page);
    if (fault === 'hangs') {
      // A breakpoint blocks the page for exactly as long as the test needs.
      await session.send('Debugger.enable');
      const paused = new Promise((resolve) => session.once('Debugger.paused', resolve));
      await session.send('Runtime.evaluate', { expression: 'setTimeout(() => { debugger; })' });
      await paused;
      return () => session.send('Debugger.disable');
    }
    if (fault === 'closes') await page.close();
    else {
      const crashed = page.waitForEvent('crash');
      // The page crashes before it can reply.
      session.send('Page.crash').catch(() => undefined);
      await crashed;
    }
    return () => page.close();
  }

  async close(): Promise<void> {
    await this.#context.close();
    if (this.#folder) await rm(this.#folder, { recursive: true, force: true });
  }
}
