import { type BrowserContext, test as base, expect, type Page } from '@playwright/test';
import { DiskProfiles } from '../../test-support/browsers/disk-profiles.ts';
import { type DemoServer, startDemo } from '../server.mjs';
import { type Leadership, Tab } from './tab.ts';

/**
 * A trivial picture, because most tests do not care about the computation, and tabs as the only
 * members.
 */
const QUERY = '?peers=0&picture=small&tile=128&iterations=20';

/** One test's cluster. Each tab has its own browser context, so only WebRTC connects them. */
export class Tabs {
  /** Errors that the test itself provokes. */
  expectedErrors: RegExp | null = null;
  readonly errors: string[] = [];
  readonly #newContext: () => Promise<BrowserContext>;
  readonly #origin: string;
  readonly #cluster: string;

  constructor(newContext: () => Promise<BrowserContext>, origin: string, cluster: string) {
    this.#newContext = newContext;
    this.#origin = origin;
    this.#cluster = cluster;
  }

  url({ origin = this.#origin, query = QUERY, cluster = this.#cluster } = {}): string {
    return `${origin}${query}#${cluster}`;
  }

  /** Opens a tab, in a new browser context by default. */
  async open(
    options: {
      context?: BrowserContext;
      origin?: string;
      query?: string;
      cluster?: string;
      script?: () => void;
      /** A full URL that overrides `origin`, `query` and `cluster`. */
      link?: string;
    } = {},
  ): Promise<Tab> {
    const page = await this.newPage(options.context);
    if (options.script) await page.addInitScript(options.script);
    await page.goto(options.link ?? this.url(options));
    return new Tab(page).opened();
  }

  /** Opens a blank page whose errors fail the test. */
  async newPage(context?: BrowserContext): Promise<Page> {
    const page = await (context ?? (await this.#newContext())).newPage();
    page.on('console', (message) => {
      if (message.type() === 'error' || message.type() === 'warning') this.#note(message.text());
    });
    page.on('pageerror', (error) => this.#note(String(error.stack)));
    return page;
  }

  /** Opens tabs sequentially, so the first is the oldest. */
  async openMany(count: number, query = QUERY): Promise<Tab[]> {
    const tabs: Tab[] = [];
    for (let index = 0; index < count; index += 1) tabs.push(await this.open({ query }));
    await agree(tabs);
    return tabs;
  }

  #note(error: string): void {
    if (!this.expectedErrors?.test(error)) this.errors.push(error);
  }
}

/** Waits until all tabs agree on the members, leader and epoch. */
export async function agree(tabs: readonly Tab[]): Promise<Leadership> {
  const ids = await Promise.all(tabs.map((tab) => tab.id()));
  const view = async (tab: Tab) => ({
    members: await tab.members(),
    ...(await tab.leadership()),
  });
  let views: Awaited<ReturnType<typeof view>>[] = [];
  await expect(async () => {
    views = await Promise.all(tabs.map(view));
    for (const seen of views) {
      expect(seen).toEqual(views[0]);
      expect(seen.members).toEqual([...ids].sort());
      expect(ids).toContain(seen.leader);
    }
  }).toPass({ timeout: 40_000, intervals: [50, 100, 200] });
  const [{ leader, epoch } = { leader: null, epoch: 0 }] = views;
  return { leader, epoch };
}

/** Separates the leader from the followers. */
export async function split(tabs: readonly Tab[]): Promise<{ leader: Tab; others: Tab[] }> {
  const leads = await Promise.all(tabs.map((tab) => tab.isLeader()));
  const leader = tabs[leads.indexOf(true)];
  if (!leader || leads.filter(Boolean).length !== 1) throw new Error(`leaders: ${leads}`);
  return { leader, others: tabs.filter((tab) => tab !== leader) };
}

export interface Fixtures {
  tabs: Tabs;
  room: string;
  profiles: DiskProfiles;
}

export const test = base.extend<Fixtures, { demo: DemoServer }>({
  demo: [
    // biome-ignore lint/correctness/noEmptyPattern: Playwright asks for a pattern here.
    async ({}, use) => {
      const demo = await startDemo({ port: 0 });
      await use(demo);
      await demo.close();
    },
    { scope: 'worker' },
  ],
  // biome-ignore lint/correctness/noEmptyPattern: Playwright asks for a pattern here.
  room: async ({}, use, { testId, retry, repeatEachIndex }) => {
    await use(`${testId}.${retry}.${repeatEachIndex}`);
  },
  profiles: async ({ launchOptions }, use) => {
    const profiles = new DiskProfiles(launchOptions);
    await use(profiles);
    await profiles.close();
  },
  tabs: async ({ browser, demo }, use, { testId }) => {
    const contexts: BrowserContext[] = [];
    const newContext = async () => {
      const context = await browser.newContext();
      contexts.push(context);
      return context;
    };
    const tabs = new Tabs(newContext, `http://localhost:${demo.port}/picture.html`, testId);
    await use(tabs);
    for (const context of contexts) await context.close();
    expect(tabs.errors).toEqual([]);
  },
});

export { expect } from '@playwright/test';
