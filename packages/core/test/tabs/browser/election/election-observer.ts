import { LeaderLog } from '../../../../../../bench/tabs/leader-log.mjs';
import type { TestBrowser, TestTab } from '../../../../../../test-support/browsers/browser.ts';
import type { Report } from './page.ts';

/** The tabs of one cluster, as their pages tell of themselves. */
export class ElectionObserver<Tab extends TestTab = TestTab> {
  readonly #browser: TestBrowser<Tab>;
  readonly #name: string;
  readonly #url: string;
  /** By the member and the time at which its page was loaded; each report stands at its number. */
  readonly #pages = new Map<string, Report[]>();
  /** When tabs were closed or killed. */
  readonly #lostAtMs = new Map<string, number>();
  readonly #waiting = new Set<() => void>();

  constructor(parts: { browser: TestBrowser<Tab>; origin: string; name: string }) {
    this.#browser = parts.browser;
    this.#name = parts.name;
    this.#url = `${parts.origin}/?cluster=${parts.name}`;
  }

  /** The page that enters the cluster under this id; where it is empty, under one at random. */
  url(id: string): string {
    return `${this.#url}&id=${id}`;
  }

  /** One more tab, once it is a member. */
  async open(id: string): Promise<Tab> {
    const count = this.ids.length;
    const tab = await this.#browser.open(this.url(id));
    await this.until(() => this.ids.length > count);
    return tab;
  }

  /** Three tabs, each in front of those before it. The first one leads, in this epoch. */
  async openThree(): Promise<{ one: Tab; two: Tab; three: Tab; epoch: number }> {
    const one = await this.open('one');
    await this.led('one');
    const two = await this.open('two');
    await this.led('one');
    const three = await this.open('three');
    return { one, two, three, epoch: await this.led('one') };
  }

  record(report: Report): void {
    // Pages that were closed may be heard late.
    if (report.cluster !== this.#name) return;
    // Pages that open together can be loaded in the same millisecond.
    const page = `${report.id} ${report.loadedAtMs}`;
    const reports = this.#pages.get(page) ?? [];
    reports[report.number] = report;
    this.#pages.set(page, reports);
    for (const look of this.#waiting) look();
  }

  /** To be told before a tab is closed or killed, as nobody leads in its place earlier. */
  lose(id: string): void {
    this.#lostAtMs.set(id, performance.timeOrigin + performance.now());
  }

  /** Resolves once this tab leads, and all that are there name it; gives the epoch. */
  async led(leader: string, among?: readonly string[]): Promise<number> {
    const epoch = () => this.view(leader)?.epoch;
    const follows = (id: string) => {
      const view = this.view(id);
      return view?.leader === leader && view.epoch === epoch();
    };
    await this.until(() => (among ?? this.ids).every(follows));
    return epoch() ?? 0;
  }

  /** Resolves once some tab leads above `epoch`, and all of these name it: on a busy machine any may. */
  async ledAbove(epoch: number, among: readonly string[]): Promise<{ id: string; epoch: number }> {
    const id = () => this.view(among[0] ?? '')?.leader ?? '';
    await this.until(() => (this.view(id())?.epoch ?? 0) > epoch && among.includes(id()));
    return { id: id(), epoch: await this.led(id(), among) };
  }

  /** Resolves once `isMet`, which is looked at with each report. */
  async until(isMet: () => boolean): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      const end = (settle: () => void) => {
        this.#waiting.delete(look);
        clearTimeout(limit);
        settle();
      };
      const look = () => isMet() && end(resolve);
      const fail = () => reject(new Error(`Never came: ${isMet}\n${this.timeline}`));
      const limit = setTimeout(() => end(fail), WITHIN_MS);
      this.#waiting.add(look);
      look();
    });
  }

  /** Who has entered and was not lost. */
  get ids(): string[] {
    const ids = new Set(this.#reports.map(({ id }) => id));
    return [...ids].filter((id) => !this.#lostAtMs.has(id));
  }

  /** What a tab has told last. */
  view(id: string): Report | undefined {
    return this.log(id).at(-1);
  }

  /** What happened in a tab, in order. */
  log(id: string): Report[] {
    return this.#reports.filter((report) => report.id === id);
  }

  /** The most tabs that led at one instant. */
  get maxLeaders(): number {
    const log = new LeaderLog();
    for (const { id, atMs, event } of this.#reports) {
      if (event === 'begin') log.leads(id, atMs);
      if (event === 'end') log.loses(id, atMs - CLOCKS_DIFFER_MS);
    }
    for (const [id, atMs] of this.#lostAtMs) log.loses(id, atMs);
    return log.most;
  }

  /** What went wrong in pages. */
  get faults(): string[] {
    return this.#reports.map(({ event }) => event).filter((event) => /^(fault|error)/.test(event));
  }

  get timeline(): string {
    const reports = this.#reports.sort((one, other) => one.atMs - other.atMs);
    const line = ({ atMs, id, event, leader, epoch }: Report) =>
      `${Math.round(atMs - (reports[0]?.atMs ?? 0))} ${id}: ${event} (${leader} leads in ${epoch})`;
    return reports.map(line).join('\n');
  }

  /** Page by page, each up to the first report that is still on its way. */
  get #reports(): Report[] {
    return [...this.#pages.values()].flatMap((reports) => {
      const missing = reports.findIndex((report) => !report);
      return missing < 0 ? reports : reports.slice(0, missing);
    });
  }
}

/** The clocks of two pages are read to a millisecond or less, and set by different processes. */
const CLOCKS_DIFFER_MS = 5;
/** A guard against hanging; a busy machine is slow at times. */
const WITHIN_MS = 30_000;
