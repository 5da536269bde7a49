import { LeaderLog } from '../../../../../../../bench/tabs/leader-log.mjs';
import type { TestBrowser, TestTab } from '../../../../../../../test-support/browsers/browser.ts';
import type { ElectionPage, Report } from './page.ts';

declare const page: ElectionPage;

/** Opens the tabs of one cluster and follows the election through the reports they post. */
export class ElectionObserver<Tab extends TestTab = TestTab> {
  readonly #browser: TestBrowser<Tab>;
  readonly #name: string;
  readonly #url: string;
  /** Reports keyed by member id and page load time, and indexed by sequence number. */
  readonly #pages = new Map<string, Report[]>();
  /** When tabs were closed or killed. */
  readonly #lostAtMs = new Map<string, number>();
  readonly #waiting = new Set<() => void>();

  constructor(parts: { browser: TestBrowser<Tab>; origin: string; name: string }) {
    this.#browser = parts.browser;
    this.#name = parts.name;
    this.#url = `${parts.origin}/?cluster=${parts.name}`;
  }

  /** Returns the URL of a page that joins as `id`, or with a random id if it is empty. */
  url(id: string): string {
    return `${this.#url}&id=${id}`;
  }

  /** Opens a tab and waits for it to join. */
  async open(id: string): Promise<Tab> {
    const count = this.ids.length;
    const tab = await this.#browser.open(this.url(id));
    await this.until(() => this.ids.length > count);
    return tab;
  }

  /** Opens three tabs, each in front of the last. The first one leads in the returned epoch. */
  async openThree(): Promise<{ one: Tab; two: Tab; three: Tab; epoch: number }> {
    const one = await this.open('one');
    await this.led('one');
    const two = await this.open('two');
    await this.led('one');
    const three = await this.open('three');
    const epoch = await this.led('one');
    // A new tab knows its leader one message before the others know that tab.
    for (const tab of [one, two, three]) await tab.evaluate(() => page.untilMembers(3));
    return { one, two, three, epoch };
  }

  record(report: Report): void {
    // Reports from an earlier test's pages may arrive late.
    if (report.cluster !== this.#name) return;
    // Pages that open together can be loaded in the same millisecond.
    const page = `${report.id} ${report.loadedAtMs}`;
    const reports = this.#pages.get(page) ?? [];
    reports[report.number] = report;
    this.#pages.set(page, reports);
    for (const look of this.#waiting) look();
  }

  /** Call this before closing or killing a tab, so that its term ends before the next begins. */
  lose(id: string): void {
    this.#lostAtMs.set(id, performance.timeOrigin + performance.now());
  }

  /** Waits until all tabs follow `leader`, and returns the epoch. */
  async led(leader: string, among?: readonly string[]): Promise<number> {
    const epoch = () => this.view(leader)?.epoch;
    const follows = (id: string) => {
      const view = this.view(id);
      return view?.leader === leader && view.epoch === epoch();
    };
    await this.until(() => (among ?? this.ids).every(follows));
    return epoch() ?? 0;
  }

  /** Waits until `among` agree on a leader in a later epoch. On a busy machine any may win. */
  async ledAbove(epoch: number, among: readonly string[]): Promise<{ id: string; epoch: number }> {
    const id = () => this.view(among[0] ?? '')?.leader ?? '';
    await this.until(() => (this.view(id())?.epoch ?? 0) > epoch && among.includes(id()));
    return { id: id(), epoch: await this.led(id(), among) };
  }

  /** Waits for `isMet`, which is evaluated after each report. */
  async until(isMet: () => boolean): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      const end = (settle: () => void) => {
        this.#waiting.delete(look);
        clearTimeout(limit);
        settle();
      };
      const look = () => isMet() && end(resolve);
      const fail = () => reject(new Error(`Timed out waiting for: ${isMet}\n${this.timeline}`));
      const limit = setTimeout(() => end(fail), WITHIN_MS);
      this.#waiting.add(look);
      look();
    });
  }

  /** The tabs that have joined and have not been closed or killed. */
  get ids(): string[] {
    const ids = new Set(this.#reports.map(({ id }) => id));
    return [...ids].filter((id) => !this.#lostAtMs.has(id));
  }

  /** Returns a tab's latest report. */
  view(id: string): Report | undefined {
    return this.log(id).at(-1);
  }

  /** Returns a tab's reports in order. */
  log(id: string): Report[] {
    return this.#reports.filter((report) => report.id === id);
  }

  /** The maximum number of simultaneous leaders. */
  get maxLeaders(): number {
    const log = new LeaderLog();
    for (const { id, atMs, event } of this.#reports) {
      if (event === 'begin') log.leads(id, atMs);
      if (event === 'end') log.loses(id, atMs - CLOCKS_DIFFER_MS);
    }
    for (const [id, atMs] of this.#lostAtMs) log.loses(id, atMs);
    return log.most;
  }

  /** The faults and errors that pages reported. */
  get faults(): string[] {
    return this.#reports.map(({ event }) => event).filter((event) => /^(fault|error)/.test(event));
  }

  get timeline(): string {
    const reports = this.#reports.sort((one, other) => one.atMs - other.atMs);
    const line = ({ atMs, id, event, leader, epoch }: Report) =>
      `${Math.round(atMs - (reports[0]?.atMs ?? 0))} ${id}: ${event} (${leader} leads in ${epoch})`;
    const hidden = [...this.#pages.values()].flat().length - reports.length;
    return [...reports.map(line), `${hidden} more reports wait for a missing one`].join('\n');
  }

  /** Each page's reports, up to the first one that has not arrived yet. */
  get #reports(): Report[] {
    return [...this.#pages.values()].flatMap((reports) => {
      const missing = reports.findIndex((report) => !report);
      return missing < 0 ? reports : reports.slice(0, missing);
    });
  }
}

/** Tolerance for page clocks, which are coarse and set by different processes. */
const CLOCKS_DIFFER_MS = 5;
/** A generous timeout, which only guards against hanging. */
const WITHIN_MS = 30_000;
