import { afterAll, afterEach, beforeAll, expect, onTestFinished } from 'vitest';
import {
  type Chromium,
  launchChromium,
  type Tab,
} from '../../../../../test-support/browsers/lifecycle-chromium.ts';
import { bundleApp } from '../../../../../test-support/site.ts';
import { type ServerKind, SyncServer } from '../servers.ts';
import type { Entry, app as pageApp } from './app.ts';

declare const app: typeof pageApp;

export const EVENTUALLY = { timeout: 30_000, interval: 50 };
/**
 * A provider repeats its cursor after 15 s, and others drop a stale one after 30 s. This timeout is
 * much shorter, so that neither can hide a cursor that was lost or left behind.
 */
const SOON = { timeout: 8000, interval: 50 };

/** One document in one tab. */
export class Writer {
  readonly tab: Tab;
  readonly entry: Entry;
  readonly #letters: string[];

  constructor(tab: Tab, entry: Entry, letters: string[]) {
    this.tab = tab;
    this.entry = entry;
    this.#letters = letters;
  }

  run<Result>(code: (room: string) => Result | Promise<Result>): Promise<Result> {
    return this.tab.evaluate(code, this.entry.room);
  }

  view() {
    return this.run((room) => app.view(room));
  }

  /** Makes an edit that everybody must get. */
  write(letter: string): Promise<void> {
    this.expectEdit(letter);
    return this.tryToWrite(letter);
  }

  tryToWrite(letter: string): Promise<void> {
    const edit = { room: this.entry.room, letter };
    return this.tab.evaluate(({ room, letter }) => app.at(room).write(letter), edit);
  }

  expectEdit(letter: string): void {
    this.#letters.push(letter);
  }

  send(message: string): Promise<void> {
    const given = { room: this.entry.room, message };
    return this.tab.evaluate(({ room, message }) => app.at(room).send(message), given);
  }

  setToken(token: string): Promise<void> {
    const given = { room: this.entry.room, token };
    return this.tab.evaluate(({ room, token }) => app.at(room).setToken(token), given);
  }

  async until(expected: Partial<Awaited<ReturnType<Writer['view']>>>, options = EVENTUALLY) {
    const message = `${this.entry.name} in ${this.entry.room}`;
    await expect.poll(() => this.view(), { ...options, message }).toMatchObject(expected);
  }

  get letters(): string {
    return this.#letters.toSorted().join('');
  }
}

/**
 * One user's tabs, and a colleague in another browser who has every document open on a plain
 * socket.
 */
export class Office {
  readonly server: SyncServer;
  readonly #chromium: Chromium;
  readonly #common: Pick<Entry, 'kind' | 'socket'>;
  readonly #writers = new Set<Writer>();
  /** By room. */
  readonly #letters: Record<string, string[]> = {};
  readonly #colleagues: Record<string, Writer> = {};
  readonly #tabs: Tab[] = [];
  #colleagueTab: Tab | undefined;

  constructor(chromium: Chromium, server: SyncServer, socket: Entry['socket']) {
    this.#chromium = chromium;
    this.server = server;
    this.#common = { kind: server.kind, socket };
  }

  /** Opens a tab in front of the user's others. */
  async newTab(origin = this.server.origin): Promise<Tab> {
    const tab = await this.#chromium.open(origin, this.#tabs[0]);
    this.#tabs.push(tab);
    return tab;
  }

  /**
   * Opens a tab that never replaces a blocked leader, because it waits for the locks that it would
   * steal.
   */
  async newPatientTab(): Promise<Tab> {
    const tab = await this.newTab();
    await tab.evaluate(() => {
      const { locks } = navigator;
      locks.request = new Proxy(locks.request, {
        apply: (request, _, [name, options, ...rest]) =>
          Reflect.apply(request, locks, [name, options.steal ? {} : options, ...rest]),
      });
    });
    return tab;
  }

  /** Opens a document without waiting for it. */
  async begin(name: string, { tab, ...options }: Partial<Entry> & { tab?: Tab } = {}) {
    const entry = { ...this.#common, url: this.server.url, room: 'doc', name, ...options };
    await this.server.document(entry.room);
    return this.#enter(tab ?? (await this.newTab()), entry);
  }

  /** Opens a document, which the colleague then has open too, and waits until it is synced. */
  async open(name: string, options: Parameters<Office['begin']>[1] = {}): Promise<Writer> {
    const writer = await this.begin(name, options);
    await writer.until({ isSaved: true });
    await this.colleague(writer);
    return writer;
  }

  async colleague({ entry: { room, kind } }: Writer): Promise<Writer> {
    this.#colleagueTab ??= await this.#chromium.open(this.server.origin);
    const token = 'outsider';
    const url = kind === 'y-websocket' ? this.server.url : `${this.server.url}/${token}`;
    const entry = { kind, socket: 'plain', url, room, name: 'colleague', token } as const;
    this.#colleagues[room] ??= await this.#enter(this.#colleagueTab, entry);
    return this.#colleagues[room];
  }

  /** Stops expecting a writer to answer, or to have a cursor. */
  forget(writer: Writer): Tab {
    this.#writers.delete(writer);
    return writer.tab;
  }

  remember(writer: Writer): void {
    this.#writers.add(writer);
  }

  /**
   * Waits until every writer has every edit of its document once, and then each live cursor once.
   */
  async settle({ mayLinger = '' } = {}): Promise<void> {
    for (const writer of this.#writers)
      await writer.until({ letters: writer.letters, isSaved: true });
    for (const writer of this.#writers) {
      const { room, name: viewer } = writer.entry;
      const present = [...this.#writers].filter(({ entry }) => entry.room === room);
      const isChecked = (name: string) => name !== mayLinger;
      const cursors = async () => (await writer.view()).cursors.filter(isChecked);
      await expect
        .poll(cursors, { ...SOON, message: `the cursors that ${viewer} sees in ${room}` })
        .toEqual(
          present
            .map(({ entry }) => entry.name)
            .filter(isChecked)
            .sort(),
        );
    }
  }

  untilSockets(count: number): Promise<void> {
    return expect.poll(() => this.server.sockets.length, EVENTUALLY).toBe(count);
  }

  async #enter(tab: Tab, entry: Entry): Promise<Writer> {
    await tab.evaluate((given) => app.open(given), entry);
    this.#letters[entry.room] ??= [];
    const writer = new Writer(tab, entry, this.#letters[entry.room] as string[]);
    this.#writers.add(writer);
    return writer;
  }
}

/** Runs Chromium for the enclosing suite. Returns a function that starts a server for one test. */
export function setUpOffices(
  kind: ServerKind,
  { throttleAfterS = 600, needsVisibility = false, canPrint = false } = {},
) {
  let chromium: Chromium;
  let pages: Awaited<ReturnType<typeof bundleApp>>;
  beforeAll(async () => {
    pages = await servePages();
    chromium = await launchChromium({ throttleAfterS, needsVisibility, canPrint, isOnDisk: false });
  });
  afterEach(async () => {
    await chromium.closeTabs();
    expect(chromium.pageErrors.splice(0)).toEqual([]);
  });
  afterAll(() => chromium?.close());
  return async (socket: Entry['socket']): Promise<Office> => {
    const server = await SyncServer.start(kind, pages);
    onTestFinished(() => server.close());
    return new Office(chromium, server, socket);
  };
}

const servePages = () =>
  bundleApp(new URL('app.ts', import.meta.url), {
    esbuild: { format: 'iife' },
    html: (path) =>
      `<!doctype html><title>Editor</title>${path === '/away' ? '' : '<script src="/app.js"></script>'}`,
  });
