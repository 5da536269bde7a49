import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { LeaderLog } from '../tabs/leader-log.mjs';
import { wallClock } from '../tabs/wall-clock.mjs';
import { until } from '../until.mjs';

const POLL_MS = 20;
/** How long after a failover the survivors' jobs are counted. */
const AFTERMATH_MS = 2000;

/** One sample of one contender. A member is one of its devices, with its open `tab`. */
export class Room {
  label;
  #log = new LeaderLog();
  #clock = wallClock();
  #members = [];
  #devices;
  #url;

  constructor({ contender, devices, url }) {
    this.label = contender.label;
    this.#devices = devices;
    this.#url = `${url}&${new URLSearchParams({ ...contender.query, room: randomUUID() })}`;
  }

  /** Waits until all members see each other, and one runs the job. */
  async open() {
    for (const device of this.#devices) {
      this.#members.push({ ...device, tab: await device.browser.open(this.#url, this.#report) });
      await this.#untilSettled();
    }
  }

  /** The member that runs the job. Throws unless there is exactly one. */
  get host() {
    const { leaders } = this.#log;
    if (leaders.size !== 1) throw new Error(`${this.label} runs ${leaders.size} jobs at rest.`);
    return this.#members.find(({ tab }) => leaders.has(tab));
  }

  get guests() {
    return this.#members.filter((member) => member !== this.host);
  }

  /** Puts another tab in front of each member, and waits until all have been hidden for `ms`. */
  async hideFor(ms) {
    for (const { browser, tab } of this.#members) {
      await browser.open('about:blank');
      await tab.untilHidden();
    }
    await sleep(ms);

    for (const { tab } of this.#members) {
      const hiddenMs = await tab.evaluate(() => globalThis.hiddenForMs());
      if (hiddenMs < ms) throw new Error(`A tab of ${this.label} did not stay hidden.`);
    }
  }

  /**
   * Returns the milliseconds from the fault until a survivor starts the job, or `Infinity` after
   * `limitMs`. Throws unless a failover ends with exactly one job among the survivors.
   */
  async timeFailover(host, injectFault, limitMs) {
    if (host !== this.host) throw new Error(`The host of ${this.label} changed before the fault.`);

    const faultAt = this.#clock();
    this.#log.loses(host.tab, faultAt);
    await injectFault();

    const startedAt = () => this.#log.successionAfter(faultAt, host.tab);
    while (startedAt() === null) {
      if (this.#clock() - faultAt > limitMs) return Infinity;
      await sleep(POLL_MS);
    }

    await sleep(AFTERMATH_MS);
    const jobs = [...this.#log.leaders].filter((tab) => tab !== host.tab).length;
    if (jobs !== 1) throw new Error(`The survivors of ${this.label} run ${jobs} jobs.`);
    return startedAt() - faultAt;
  }

  /**
   * Runs a fault from which every member recovers. Returns whether any job started because of it,
   * and whether two ran at once. Throws unless the room is whole again afterward, with one job.
   */
  async watchJobs(runFault) {
    const faultAt = this.#clock();
    await runFault();
    await this.#untilSettled();

    return {
      hasStarted: this.#log.successionAfter(faultAt, null) !== null,
      hasOverlapped: this.#log.mostAfter(faultAt) > 1,
    };
  }

  async close() {
    await Promise.all(this.#devices.map(({ browser }) => browser.closeTabs()));
  }

  #untilSettled() {
    const { length } = this.#members;
    const isSettled = async () => {
      const counts = await Promise.all(
        this.#members.map(({ tab }) => tab.evaluate(() => globalThis.countMembers?.())),
      );
      return counts.every((count) => count === length) && this.#log.leaders.size === 1;
    };
    return until(isSettled, `${length} members of ${this.label} with one job`);
  }

  #report = (tab, what, at) => {
    if (what === 'leads') this.#log.leads(tab, at);
    else this.#log.loses(tab, at);
  };
}
