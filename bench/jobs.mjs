// Each library runs the same polling loop, with no retry code of its own. Times count from the end
// of the outage, or of the previous run. A job that never runs again is tried only once.
import { setTimeout as sleep } from 'node:timers/promises';
import { table } from './statistics.mjs';
import { launchBrowser } from './tabs/browser.mjs';
import { CONTENDERS } from './tabs/contenders.mjs';
import { openSite } from './tabs/site.mjs';

const NAMES = ['doyen', 'locks', 'broadcast-channel'];
/** A job that has not run by then is reported as never running. */
const LIMIT_MS = 20_000;
/** Chromium throttles a page most once it has been hidden for five minutes. */
const HIDDEN_MS = 6 * 60_000;
const PACE_MS = 2 * 60_000;

/** Each story returns the milliseconds until the job runs again, or `Infinity`. */
const STORIES = {
  'The server answers 503 for 2 s, one tab': (tabs) => outage(tabs, 1, 2000),
  'The server answers 503 for 2 s, three tabs': (tabs) => outage(tabs, 3, 2000),
  'The server answers 503 for a minute, three tabs': (tabs) => outage(tabs, 3, 60_000),
  'The leader cancels its job': async (tabs) => {
    const [leader] = await tabs.openWorking(2);
    await leader.evaluate(() => globalThis.job.cancel());
    return (await tabs.next('start', leader)) - (await tabs.next('stop'));
  },
  'Only a later tab wants the job': async (tabs) => {
    await tabs.open({ work: 'none' });
    await sleep(6000);
    const tab = await tabs.open();
    return (await tabs.next('start')) - tabs.enteredAt(tab);
  },
  'The leader leaves, and its work needs 1 s to stop': async (tabs) => {
    const [leader] = await tabs.openWorking(2, { cleanupMs: 1000 });
    await leader.evaluate(() => void globalThis.job.leave());
    return (await tabs.next('start', leader)) - (await tabs.next('stop'));
  },
};

/**
 * Measures whether a job keeps running, rather than who leads. `--full` adds a story of eight
 * minutes.
 */
export async function run({ isSmoke, isSmall, isFull }) {
  const site = await openSite();
  const browser = await launchBrowser();
  try {
    const runs = isSmoke ? 1 : Math.ceil(5 / (isSmall ? 2 : 1));
    console.log(
      `${await browser.version()}. Milliseconds until the job runs, medians of ${runs} (min–max).\n`,
    );
    const rows = [];
    for (const [title, story] of Object.entries(STORIES).slice(isSmoke ? -1 : 0)) {
      const cells = [];
      for (const name of NAMES)
        cells.push(await measure(() => new Tabs(browser, site, name), story, runs));
      rows.push([title, ...cells]);
    }
    if (isFull)
      rows.push([
        'Rounds per minute of a 1 s loop, hidden for 6 min',
        ...(await pace(browser, site)),
      ]);
    table(['', ...NAMES.map((name) => CONTENDERS[name].label)], rows);
  } finally {
    await browser.close();
    await site.close();
  }
}

async function measure(createTabs, story, runs) {
  const times = [];
  while (times.length < runs) {
    const tabs = createTabs();
    times.push(Math.round(await story(tabs)));
    await tabs.close();
    if (times.includes(Infinity)) return `never (${LIMIT_MS / 1000} s)`;
  }
  times.sort((a, b) => a - b);
  return `${times[Math.floor(runs / 2)]} (${times[0]}–${times.at(-1)})`;
}

async function outage(tabs, count, ms) {
  await tabs.openWorking(count);
  tabs.site.isMailUp = false;
  await sleep(ms);
  tabs.site.isMailUp = true;
  tabs.forget();
  const endedAt = Date.now();
  return (await tabs.next('poll')) - endedAt;
}

async function pace(browser, site) {
  const all = NAMES.map((name) => new Tabs(browser, site, name));
  for (const tabs of all) await tabs.open({ work: 'tick' });
  await browser.open(site.url('blank'), () => undefined);
  await sleep(HIDDEN_MS);
  for (const tabs of all) tabs.forget();
  await sleep(PACE_MS);
  return all.map((tabs) => String(tabs.count('poll') / (PACE_MS / 60_000)));
}

/** The tabs of one story, and what they have reported. */
class Tabs {
  site;
  #browser;
  #params;
  #reports = [];

  constructor(browser, site, contender) {
    this.site = site;
    this.#browser = browser;
    this.#params = { contender, cluster: crypto.randomUUID(), work: 'poll' };
  }

  async open(params) {
    const url = this.site.url('job', { ...this.#params, ...params });
    const tab = await this.#browser.open(url, (tab, what, at) =>
      this.#reports.push({ tab, what, at }),
    );
    await this.#find((report) => report.what === 'entered' && report.tab === tab);
    return tab;
  }

  /** Opens `count` tabs, of which the first runs the job. */
  async openWorking(count, params) {
    const tabs = [await this.open(params)];
    if ((await this.next('poll')) === Infinity) throw new Error('The job did not start.');
    while (tabs.length < count) tabs.push(await this.open(params));
    await sleep(1000);
    this.forget();
    return tabs;
  }

  /** When a tab other than `except` first reported `what`. */
  next(what, except) {
    return this.#find((report) => report.what === what && report.tab !== except);
  }

  enteredAt(tab) {
    return this.#reports.find((report) => report.what === 'entered' && report.tab === tab).at;
  }

  count(what) {
    return this.#reports.filter((report) => report.what === what).length;
  }

  forget() {
    this.#reports = [];
  }

  close() {
    return this.#browser.closeTabs();
  }

  async #find(isMet) {
    const deadline = Date.now() + LIMIT_MS;
    while (!this.#reports.some(isMet) && Date.now() < deadline) await sleep(20);
    return this.#reports.find(isMet)?.at ?? Infinity;
  }
}
