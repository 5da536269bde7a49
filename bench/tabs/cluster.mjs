import { until } from '../until.mjs';
import { LeaderLog } from './leader-log.mjs';
import { wallClock } from './wall-clock.mjs';

/** Long enough for leadership to stabilize and for the last tab to queue for the lock. */
const SETTLED_MS = 1000;

/** Tabs of one contender in one browser. */
export class Cluster {
  static #count = 0;

  log = new LeaderLog();
  clock = wallClock();
  #browser;
  #url;
  #tabs = [];
  #entered = new Set();
  #enteredAt = 0;
  #frozen = new Set();
  #restored = new Set();

  /** Uses a fresh cluster name, so no state carries over between runs. */
  constructor({ browser, site, contender }) {
    this.#browser = browser;
    Cluster.#count += 1;
    this.#url = site.url('election', { contender, cluster: `bench-${Cluster.#count}` });
  }

  /** Opens the tabs sequentially, so the first one leads. */
  async open(count) {
    for (let opened = 0; opened < count; opened += 1) {
      this.#tabs.push(await this.#browser.open(this.#url, this.#report));
      await until(() => this.#entered.size > opened, 'the page has entered');
    }
  }

  async openAtOnce(count) {
    const options = { count, report: this.#report };
    this.#tabs.push(...(await this.#browser.openAll(this.#url, options)));
  }

  /** Waits for all tabs to join and for a single stable leader, and returns that leader. */
  async settled(forMs = SETTLED_MS) {
    const isSettled = () => {
      const { soleSince } = this.log;
      const isAll = this.#entered.size === this.#tabs.length;
      if (!isAll || soleSince === null) return false;
      return this.clock() - Math.max(soleSince, this.#enteredAt) >= forMs;
    };
    await until(isSettled, 'one leader');
    const [leader] = this.log.leaders;
    return leader;
  }

  others(tab) {
    return this.#tabs.filter((other) => other !== tab);
  }

  /** Replays a page's events in case some were lost. Duplicates are harmless. */
  async catchUp(tab) {
    const reports = await tab.evaluate(() => globalThis.reports);
    for (const [what, at] of reports) this.#report(tab, what, at);
  }

  /** Whether the tab's page has had a `freeze` event. */
  wasFrozen(tab) {
    return this.#frozen.has(tab);
  }

  /** Whether the tab was restored from the back/forward cache. */
  isRestored(tab) {
    return this.#restored.has(tab);
  }

  #enter(tab, at) {
    this.#entered.add(tab);
    this.#enteredAt = Math.max(this.#enteredAt, at);
  }

  #report = (tab, what, at) => {
    if (what === 'leads') this.log.leads(tab, at);
    else if (what === 'loses') this.log.loses(tab, at);
    else if (what === 'entered') this.#enter(tab, at);
    else if (what === 'frozen') this.#frozen.add(tab);
    else if (what === 'restored') this.#restored.add(tab);
  };
}
