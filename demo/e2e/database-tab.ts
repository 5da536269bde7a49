import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { BrowserContext, Locator } from '@playwright/test';
import { Tab } from './tab.ts';
import { test as base, type Tabs } from './tabs.ts';

/** Page object for the database demo. */
export class DatabaseTab extends Tab {
  /** The button that inserts 200 rows. */
  get insert(): Locator {
    return this.page.locator('#insert');
  }

  get tally(): Locator {
    return this.page.locator('#tally');
  }

  /** Returns the table's input values, row by row. */
  items(): Promise<string[]> {
    const fields = this.page.locator('#items input');
    return fields.evaluateAll((inputs) => inputs.map((input) => (input as HTMLInputElement).value));
  }

  /** Starts the inserts and resolves halfway, where the page would normally kill the leader. */
  async insertHalf(): Promise<void> {
    const half = this.page.evaluate(
      () =>
        new Promise<void>((resolve) => {
          const tab = globalThis.doyenTable;
          if (tab) tab.killLeader = resolve;
        }),
    );
    await this.insert.click();
    await half;
  }

  /** Blocks the tab's worker permanently. A busy loop would occupy a core. */
  async hangWorker(): Promise<void> {
    // Use a new task: Chromium will not terminate a worker during a DevTools evaluation.
    await this.page.workers()[0]?.evaluate(() => {
      setTimeout(() => {
        // Without cross-origin isolation, only WebAssembly provides shared memory.
        const { buffer } = new WebAssembly.Memory({ initial: 1, maximum: 1, shared: true });
        Atomics.wait(new Int32Array(buffer), 0, 0);
      });
    });
  }
}

/** Opens tabs that share one browser's file system. */
export class DatabaseTabs {
  readonly #tabs: Tabs;
  readonly #context: BrowserContext;
  readonly #origin: string;

  constructor(tabs: Tabs, context: BrowserContext, port: number) {
    this.#tabs = tabs;
    this.#context = context;
    this.#origin = `http://localhost:${port}/database.html`;
  }

  /** Resolves when the tab knows a leader. */
  async open(): Promise<DatabaseTab> {
    const { page } = await this.#tabs.open({
      context: this.#context,
      origin: this.#origin,
      query: '',
    });
    await page.waitForFunction(() => globalThis.doyen?.leadership.current);
    return new DatabaseTab(page);
  }
}

export const test = base.extend<{ databases: DatabaseTabs }>({
  // Use an on-disk profile, as users do. Otherwise every write goes through another process.
  context: async ({ playwright, launchOptions }, use) => {
    const folder = await mkdtemp(path.join(tmpdir(), 'doyen-database-'));
    const context = await playwright.chromium.launchPersistentContext(folder, launchOptions);
    await use(context);
    await context.close();
    await rm(folder, { recursive: true, force: true });
  },
  databases: async ({ tabs, context, demo }, use) => {
    await use(new DatabaseTabs(tabs, context, demo.port));
  },
});

export { expect } from './tabs.ts';
