import type { Browser, BrowserContext, Page } from 'playwright-core';
import { expect, type TestContext, vi } from 'vitest';
import { PATIENTLY } from '../common/tabs.ts';
import { Deployment } from './deployment.ts';
import type { Recipe } from './feed-recipes.ts';

/** A page's warnings and uncaught errors, and `end` for each call to `onEnd`. */
declare const log: string[];

export const LEADERS = ['tab', 'SharedWorker'] as const;
type Leader = (typeof LEADERS)[number];

interface RunOptions {
  readonly browser: Browser;
  readonly test: TestContext;
  readonly leader?: Leader;
}

/** A tab of any browser driver. */
interface AnyTab {
  evaluate<Result>(run: () => Result): Promise<Result>;
}

/** A recipe's server, and a browser profile for its tabs. Both close when the test ends. */
export class RecipeRun {
  readonly server: Deployment;
  readonly context: BrowserContext;
  readonly #leader: Leader;

  static async start(recipe: Recipe, { browser, test, leader = 'tab' }: RunOptions) {
    const server = await deployRecipe(recipe, test);
    const context = await browser.newContext({ viewport: { width: 400, height: 200 } });
    test.onTestFinished(() => context.close());
    return new RecipeRun(server, context, leader);
  }

  private constructor(server: Deployment, context: BrowserContext, leader: Leader) {
    this.server = server;
    this.context = context;
    this.#leader = leader;
  }

  /** Opens tabs that each have one listener. If a SharedWorker is to lead, waits until it does. */
  async open(count: number): Promise<[Page, ...Page[]]> {
    const pages: Page[] = [];
    while (pages.length < count) {
      const page = await this.context.newPage();
      await page.goto(`${this.server.url}?${this.#leader}`);
      await this.expectLeader(page);
      pages.push(page);
    }
    return pages as [Page, ...Page[]];
  }

  async expectLeader(page: Page): Promise<void> {
    if (this.#leader === 'tab') return;
    await page.waitForFunction('globalThis.isWorkerReady', undefined, { polling: 50 });
  }
}

/** Serves a page that starts one listener, and another for each call to its `listen()`. */
export async function deployRecipe(recipe: Recipe, test: TestContext): Promise<Deployment> {
  const script = `
    const url = location.origin.replace('http', 'ws');
    ${recipe.module}

    function listen() {
      const output = document.body.appendChild(document.createElement('pre'));
      const add = (text) => output.append(text + '\\n');
      const show = (texts) => output.replaceChildren(...texts.map((text) => text + '\\n'));
      ${recipe.listen}
    }

    if (globalThis.document) {
      Object.assign(globalThis, { resource, listen, log: [] });
      // Only the leader's faults have a format string. They are left out, so all tabs log the same.
      console.warn = console.error = (...args) => args[0] === '%s' || log.push(args.join(' '));
      onerror = (message) => void log.push(message);
      onunhandledrejection = ({ reason }) => log.push(String(reason));
      onpageshow = ({ persisted }) => (globalThis.isRestored = persisted);
      if (location.search !== '?away') listen();
    } else {
      onconnect = ({ ports: [port] }) => {
        resource.subscribe(({ isLeader, status }) => port.postMessage(isLeader && status === 'ready'));
      };
    }

    if (location.search === '?SharedWorker') {
      const { port } = new SharedWorker('/main.js', { type: 'module' });
      port.onmessage = ({ data }) => (globalThis.isWorkerReady = data);
    }`;

  const server = await Deployment.open({ ...recipe, html: '<body>', script });
  test.onTestFinished(() => server.close());
  return server;
}

/** Waits until every listener in the tabs shows exactly what has been posted. */
export async function expectShown(tabs: AnyTab[], { posted }: Deployment, options = PATIENTLY) {
  for (const tab of tabs) {
    await vi.waitFor(async () => {
      expect([...new Set(await tab.evaluate(readOutputs))]).toEqual([posted.join('\n')]);
    }, options);
  }
}

export async function expectLog(tabs: AnyTab[], entries: unknown[]): Promise<void> {
  for (const tab of tabs) {
    await vi.waitFor(async () => expect(await tab.evaluate(() => log)).toEqual(entries), PATIENTLY);
  }
}

/** Runs in a page, and returns what each listener shows, with one event per line. */
function readOutputs(): string[] {
  return [...document.querySelectorAll('pre')].map((output) => {
    const items = [...output.querySelectorAll('li')].map(({ textContent }) => textContent);
    return items.join('\n') || output.textContent.trim();
  });
}
