import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { LeaderLog } from '../tabs/leader-log.mjs';
import { wallClock } from '../tabs/wall-clock.mjs';
import { until } from '../until.mjs';

const POLL_MS = 20;
/** How long after a failover the survivors' jobs are counted. */
const AFTERMATH_MS = 2000;

/** One sample of one contender, with a member in each of its browsers. */
export class Room {
  #log = new LeaderLog();
  #clock = wallClock();
  #contender;
  #browsers;
  #url;
  #host;
  #injectFault;

  constructor({ contender, browsers, url }) {
    this.#contender = contender;
    this.#browsers = browsers;
    this.#url = `${url}&${new URLSearchParams({ contender, room: randomUUID() })}`;
  }

  /** Waits until all members see each other and one runs the job, and prepares the fault for it. */
  async open(fault) {
    const tabs = [];
    const haveMet = async () => {
      const counts = await Promise.all(
        tabs.map((tab) => tab.evaluate(() => globalThis.countMembers?.())),
      );
      return counts.every((count) => count === tabs.length) && this.#log.leaders.size === 1;
    };
    for (const browser of this.#browsers) {
      tabs.push(await browser.open(this.#url, this.#report));
      await until(haveMet, `${tabs.length} members of ${this.#contender} with one job`);
    }

    [this.#host] = this.#log.leaders;
    this.#injectFault = await fault.prepare(this.#host);
  }

  /**
   * Returns the milliseconds from the fault until a survivor starts the job, or `Infinity` after
   * `limitMs`. Throws unless a failover ends with exactly one job among the survivors.
   */
  async timeFailover(limitMs) {
    if (this.#log.soleSince === null || !this.#log.leaders.has(this.#host)) {
      throw new Error(`The host of ${this.#contender} changed before the fault.`);
    }

    const faultAt = this.#clock();
    this.#log.loses(this.#host, faultAt);
    await this.#injectFault();

    const startedAt = () => this.#log.successionAfter(faultAt, this.#host);
    while (startedAt() === null) {
      if (this.#clock() - faultAt > limitMs) return Infinity;
      await sleep(POLL_MS);
    }

    await sleep(AFTERMATH_MS);
    const jobs = [...this.#log.leaders].filter((tab) => tab !== this.#host).length;
    if (jobs !== 1) throw new Error(`The survivors of ${this.#contender} run ${jobs} jobs.`);
    return startedAt() - faultAt;
  }

  async close() {
    await Promise.all(this.#browsers.map((browser) => browser.closeTabs()));
  }

  #report = (tab, what, at) => {
    if (what === 'leads') this.#log.leads(tab, at);
    else this.#log.loses(tab, at);
  };
}
