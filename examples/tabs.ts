import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { type BrowserContext, chromium, type Page } from 'playwright-core';
import { headlessOptions } from '../scripts/chromium-options.mjs';

/** Opens tabs in one browser for the examples' tests. */
export class Tabs {
  readonly #context: BrowserContext;
  readonly #folder: string;
  readonly #url: string;

  static async launch(url: string): Promise<Tabs> {
    const folder = await mkdtemp(path.join(tmpdir(), 'doyen-example-'));
    const context = await chromium.launchPersistentContext(folder, headlessOptions());
    return new Tabs(context, folder, url);
  }

  private constructor(context: BrowserContext, folder: string, url: string) {
    this.#context = context;
    this.#folder = folder;
    this.#url = url;
  }

  /** Opens tabs sequentially, so the first is the oldest, and waits for each to see a leader. */
  async open(count: number): Promise<Page[]> {
    const pages: Page[] = [];
    for (let index = 0; index < count; index += 1) {
      const page = await this.#context.newPage();
      await page.goto(this.#url);
      await page.waitForFunction(() => Reflect.get(globalThis, 'node')?.leadership.current);
      pages.push(page);
    }
    return pages;
  }

  async close(): Promise<void> {
    await this.#context.close();
    await rm(this.#folder, { recursive: true, force: true });
  }
}
