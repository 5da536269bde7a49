import { setTimeout as sleep } from 'node:timers/promises';
import puppeteer from 'puppeteer-core';
import { chromiumOptions } from '../../test-support/browsers/chromium-options.mjs';
import { chromium } from '../../test-support/browsers/programs.mjs';
import { provide } from '../../test-support/programs/program.mjs';
import { until } from '../until.mjs';

/** These Puppeteer defaults would disable the background throttling that real users have. */
const UNWANTED = [
  '--disable-background-timer-throttling',
  '--disable-backgrounding-occluded-windows',
  '--disable-renderer-backgrounding',
];

/** Allows for a loaded machine. */
const LIMIT_MS = 30_000;
const ANSWER_MS = 1000;

/** Launches a browser with a fresh on-disk profile and one window. Takes Puppeteer's options. */
export async function launchBrowser(overrides = {}) {
  await provide(chromium);
  // Chromium exits when the pipe closes, so it cannot outlive an interrupted run.
  const options = { ...chromiumOptions(), ignoreDefaultArgs: UNWANTED, pipe: true, ...overrides };
  return new Browser(await puppeteer.launch({ protocolTimeout: LIMIT_MS, ...options }));
}

class Browser {
  #browser;
  #tabs = [];

  constructor(browser) {
    this.#browser = browser;
  }

  version() {
    return this.#browser.version();
  }

  /** Opens a foreground tab. `report` receives the tab and each event from its page. */
  async open(url, report) {
    const page = await this.#browser.newPage();
    const tab = new Tab(page);
    this.#tabs.push(tab);
    await page.exposeFunction('report', (what, at) => report(tab, what, at));
    await page.goto(url, { timeout: LIMIT_MS });
    return tab;
  }

  /** Opens a visible page that shares no storage, locks or channels with the others. */
  async openDevice(url) {
    const context = await this.#browser.createBrowserContext();
    const page = await context.newPage();
    await page.goto(url, { timeout: LIMIT_MS });
    return new Tab(page);
  }

  /** Opens tabs concurrently, like a session restore. */
  openAll(url, { count, report }) {
    return Promise.all(Array.from({ length: count }, () => this.open(url, report)));
  }

  /** The CPU time that the browser's running processes have used. */
  async cpuMs() {
    const session = await this.#browser.target().createCDPSession();
    const { processInfo } = await session.send('SystemInfo.getProcessInfo');
    await session.detach();
    return 1000 * processInfo.reduce((sum, { cpuTime }) => sum + cpuTime, 0);
  }

  async closeTabs() {
    await Promise.all(this.#tabs.splice(0).map((tab) => tab.close()));
  }

  close() {
    return this.#browser.close();
  }
}

/** A tab with its own renderer process. */
class Tab {
  #page;
  #isOpen = true;
  #crashed;

  constructor(page) {
    this.#page = page;
    this.#crashed = new Promise((resolve) => page.once('error', resolve));
  }

  evaluate(work, ...args) {
    return this.#page.evaluate(work, ...args);
  }

  /** Whether the page still runs. A hung one never answers, and a closed one rejects. */
  isAnswering() {
    const ask = async () => this.evaluate(() => true);
    return Promise.race([ask().catch(() => false), sleep(ANSWER_MS, false)]);
  }

  /** The CPU time that the tab's main thread spends on tasks while `work` runs. */
  async mainThreadMs(work) {
    const session = await this.#page.createCDPSession();
    await session.send('Performance.enable', { timeDomain: 'threadTicks' });
    await work();
    const { metrics } = await session.send('Performance.getMetrics');
    await session.detach();
    return 1000 * metrics.find(({ name }) => name === 'TaskDuration').value;
  }

  /** The size of the JavaScript heap after a garbage collection. */
  async heapBytes() {
    const session = await this.#page.createCDPSession();
    await session.send('HeapProfiler.collectGarbage');
    const { usedSize } = await session.send('Runtime.getHeapUsage');
    await session.detach();
    return usedSize;
  }

  /** Emulates a lost or restored network, with its `offline` or `online` event. */
  setOffline(isOffline) {
    return this.#page.setOfflineMode(isOffline);
  }

  /** Brings the tab to the foreground. */
  async show() {
    await this.#page.bringToFront();
    await until(() => this.evaluate(() => !document.hidden));
  }

  async untilHidden() {
    await until(() => this.evaluate(() => document.hidden));
  }

  /** Closes the tab normally, so its lifecycle events fire. Takes Puppeteer's options. */
  async close(options) {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    await this.#page.close(options);
  }

  /** Returns a function that crashes the renderer. */
  async crashing() {
    const session = await this.#page.createCDPSession();
    return async () => {
      // The page crashes before it can reply, so wait for the event instead.
      session.send('Page.crash').catch(() => undefined);
      await this.#crashed;
    };
  }

  /** Returns a function that kills the renderer with SIGKILL. */
  async killing() {
    const pid = await this.#pid();
    return async () => {
      process.kill(pid, 'SIGKILL');
      await this.#crashed;
    };
  }

  /** Blocks the main thread for `ms`, or until the tab closes. */
  hang(ms) {
    const hanging = this.#page.evaluate((forMs) => {
      const endMs = performance.now() + forMs;
      while (performance.now() < endMs);
    }, ms);
    // Rejects if the tab closes first.
    hanging.catch(() => undefined);
  }

  /** Returns functions that freeze and thaw the page, which must be hidden. */
  async freezing() {
    const session = await this.#page.createCDPSession();
    const set = (state) => session.send('Page.setWebLifecycleState', { state });
    return { freeze: () => set('frozen'), thaw: () => set('active') };
  }

  /** Follows a link. */
  async leaveFor(url) {
    const navigated = this.#page.waitForNavigation({ timeout: LIMIT_MS });
    await this.#page.evaluate((to) => {
      location.href = to;
    }, url);
    await navigated;
  }

  async goBack() {
    await this.#page.goBack({ timeout: LIMIT_MS, waitUntil: 'domcontentloaded' });
  }

  /** Chromium only exposes a frame's process ID at the start of a trace. */
  async #pid() {
    const session = await this.#page.createCDPSession();
    const pids = [];
    session.on('Tracing.dataCollected', ({ value }) => {
      for (const { args } of value) {
        for (const { isOutermostMainFrame, processId } of args?.data?.frames ?? []) {
          if (isOutermostMainFrame) pids.push(processId);
        }
      }
    });
    const complete = new Promise((resolve) => session.once('Tracing.tracingComplete', resolve));
    const includedCategories = ['disabled-by-default-devtools.timeline'];
    await session.send('Tracing.start', { traceConfig: { includedCategories } });
    await session.send('Tracing.end');
    await complete;
    await session.detach();
    if (pids.length !== 1) throw new Error(`Expected one process of a tab, got ${pids.length}.`);
    return pids[0];
  }
}
