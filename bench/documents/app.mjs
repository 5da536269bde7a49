import { randomUUID } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import { spread, table } from '../statistics.mjs';
import { takeTurns } from '../tabs/turns.mjs';
import { NotesServer } from './server.mjs';

const APPS = { shared: '`sharedDocuments()`', plain: 'a provider per tab, with y-indexeddb' };
/** Lets Chromium finish starting its processes, which would count as CPU time. */
const QUIET_MS = 1500;
/** Allows for 1,000 notes on a loaded machine. */
const LIMIT_MS = 180_000;

/** One user of one of the two apps, with a server of their own. */
class App {
  #url;
  #onDone;

  constructor({ browser, site, contender, server }) {
    this.browser = browser;
    this.server = server;
    this.isShared = contender === 'shared';
    this.#url = site.url(`notes-${contender}`, { url: server.url, user: randomUUID() });
  }

  openTab() {
    return this.browser.open(this.#url, (_tab, error) => this.#onDone?.(error));
  }

  /** Calls one of the page's methods, which may outlast Puppeteer's timeout. Polls nothing. */
  async call(tab, method, ...args) {
    const { promise, resolve } = Promise.withResolvers();
    this.#onDone = resolve;
    const start = (name, list) => {
      const report = (error) => globalThis.report(error && String(error));
      globalThis.page[name](...list).then(() => report(), report);
    };
    await tab.evaluate(start, method, args);

    const error = await Promise.race([promise, setTimeout(LIMIT_MS, 'timeout', { ref: false })]);
    if (error) throw new Error(`page.${method}() failed: ${error}`);
  }

  settle() {
    return setTimeout(QUIET_MS);
  }

  /** The browser's CPU time while `work` runs. No tab may close meanwhile. */
  async cpuMs(work) {
    const before = await this.browser.cpuMs();
    await work();
    return (await this.browser.cpuMs()) - before;
  }
}

/** Calls `measure` with each app in turn. Returns the lists of its results, by contender. */
export function compare({ site, runs = 1, contenders = Object.keys(APPS) }, measure) {
  async function once(turn) {
    const server = await NotesServer.start();
    try {
      return await measure(new App({ ...turn, site, server }));
    } finally {
      await turn.browser.closeTabs();
      await server.close();
    }
  }
  return takeTurns(runs, once, contenders);
}

/** Prints a table. Each row has a label, the key of a result, and a function that formats it. */
export function printRows(title, results, rows) {
  console.log(`\n### ${title}\n`);
  const cells = rows.map(([label, key, format = spread]) => [
    label,
    ...Object.keys(APPS).map((contender) => {
      const values = results.get(contender).map((result) => result[key]);
      return values.includes(undefined) ? '' : format(values);
    }),
  ]);
  table(['', ...Object.values(APPS)], cells);
}
