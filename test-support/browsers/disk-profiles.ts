import {
  type BrowserContext,
  type BrowserContextOptions,
  chromium,
  type LaunchOptions,
  type Page,
} from 'playwright-core';
import { headlessOptions, INSECURE_HOST } from './chromium-options.mjs';

/**
 * Replaces Playwright's `Browser` in tests that rely on stored data. Its contexts are profiles on
 * disk, as users have, whereas Playwright's are private windows whose storage lives in memory. Only
 * on disk does IndexedDB move a large value to a file.
 *
 * Each profile has a headless Chromium of its own, which takes about 150 ms longer to open.
 */
export class DiskProfiles {
  readonly #launchOptions: LaunchOptions;
  readonly #contexts = new Set<BrowserContext>();

  constructor(launchOptions: LaunchOptions = headlessOptions(INSECURE_HOST)) {
    this.#launchOptions = launchOptions;
  }

  /** Opens a new profile, which is deleted when it closes. */
  async newContext(options?: BrowserContextOptions): Promise<BrowserContext> {
    const page = await this.newPage(options);
    // Tests count a profile's tabs, so it starts without any, like one of Playwright's.
    await page.close();
    return page.context();
  }

  /** Opens a tab in a new profile. It is the one that Chromium starts with, which saves a process. */
  async newPage(options?: BrowserContextOptions): Promise<Page> {
    const context = await chromium.launchPersistentContext('', {
      ...this.#launchOptions,
      ...options,
    });
    this.#contexts.add(context);
    context.on('close', () => this.#contexts.delete(context));
    return context.pages()[0] as Page;
  }

  /** Closes every profile. More can be opened afterward. */
  async close(): Promise<void> {
    await Promise.all([...this.#contexts].map((context) => context.close()));
  }
}
