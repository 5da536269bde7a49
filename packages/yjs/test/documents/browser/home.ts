import type { RequestListener, ServerResponse } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, onTestFinished } from 'vitest';
import type { TestBrowser, TestTab } from '../../../../../test-support/browsers/browser.ts';
import { bundleApp } from '../../../../../test-support/site.ts';
import { type Login, type ServerKind, SyncServer } from '../../socket/servers.ts';
import type { Settings } from './app.ts';
import { Colleague } from './colleague.ts';
import { type NotesTab, notesTabOf } from './notes-tab.ts';
import { Wire } from './wire.ts';
import { append, wordsOf } from './words.ts';

export type Browser<Driver extends TestTab> = Omit<TestBrowser<Driver>, 'start'>;

export const SERVERS: ServerKind[] = ['y-websocket', 'hocuspocus'];

/** The snapshot when there is nothing to do or to report. */
export const IDLE = {
  status: 'ready',
  notUploaded: [],
  notDownloaded: [],
  refused: [],
  storageError: null,
};

/** Polls with a generous deadline, which only guards against hanging. */
export const eventually = <Value>(
  read: () => Value,
  timeout = 30_000,
): ReturnType<typeof expect.poll<Value>> => expect.poll(() => read(), { timeout, interval: 50 });

/** Checks that something does not happen. A slow machine can only make this miss a fault. */
export async function expectToStay(read: () => unknown, expected: unknown, forMs = 1500) {
  for (const endMs = performance.now() + forMs; performance.now() < endMs; await sleep(50)) {
    expect(await read()).toEqual(expected);
  }
}

export async function untilStored(tab: NotesTab, words: string[]): Promise<void> {
  for (const word of words) await eventually(() => tab.isOnDisk(word)).toBe(true);
}

/** One test's tabs and server. A new port is a new origin, with empty storage. */
export class Home<Driver extends TestTab = TestTab> {
  readonly server: SyncServer;
  readonly wire: Wire;
  /** Each time that the server was asked for a document, except by the colleague. */
  readonly attempts: (Login & { readonly atMs: number })[] = [];
  /** The requests that block pages. See `hangInTransactions()`. */
  readonly hangs: ServerResponse[];
  judge: SyncServer['judge'] = () => 'write';
  readonly #browser: Browser<Driver>;
  readonly #tabs = new Set<NotesTab<Driver>>();

  constructor(browser: Browser<Driver>, server: SyncServer, hangs: ServerResponse[]) {
    this.#browser = browser;
    this.server = server;
    this.hangs = hangs;
    this.wire = new Wire(server);
    server.judge = (login) => {
      // Hocuspocus would otherwise unload the document with its last client.
      void server.document(login.room);
      if (login.token === 'outsider') return 'write';
      this.attempts.push({ ...login, atMs: performance.now() });
      return this.judge(login);
    };
  }

  /** Opens a tab whose app has not started yet. */
  async blankTab(): Promise<NotesTab<Driver>> {
    const tab = notesTabOf(await this.#browser.open(this.server.origin));
    this.#tabs.add(tab);
    return tab;
  }

  start(tab: NotesTab, settings: Partial<Settings> = {}): Promise<void> {
    return tab.start({ kind: this.server.kind, url: this.server.url, user: 'ann', ...settings });
  }

  /** Opens a tab, and waits until it has a leader. A user's first tab is therefore the leader. */
  async tab(settings: Partial<Settings> = {}): Promise<NotesTab<Driver>> {
    const tab = await this.blankTab();
    await this.start(tab, settings);
    await eventually(tab.snapshot).toMatchObject({ status: 'ready' });
    return tab;
  }

  /** Opens a tab that never replaces a hung leader. */
  async patientTab(): Promise<NotesTab<Driver>> {
    const tab = await this.blankTab();
    await tab.bePatient();
    await this.start(tab);
    return tab;
  }

  /** Opens a tab with a document, and waits until that is synced. */
  async tabWith(name: string, cursor = 'ann'): Promise<NotesTab<Driver>> {
    const tab = await this.tab();
    await tab.open(name, cursor);
    await eventually(() => tab.statusOf(name)).toBe('synced');
    return tab;
  }

  colleague(name: string): Colleague {
    const colleague = new Colleague(this.server, name);
    onTestFinished(() => colleague.leave());
    return colleague;
  }

  /** Returns the driver of a tab that is about to end, and so cannot be checked after the test. */
  release(tab: NotesTab<Driver>): Driver {
    this.#tabs.delete(tab);
    return tab.driver;
  }

  async writeOnServer(words: Record<string, string>): Promise<void> {
    for (const [name, word] of Object.entries(words)) {
      append(await this.server.document(name), word);
    }
  }

  async wordsOnServer(name: string): Promise<string[]> {
    return wordsOf(await this.server.document(name));
  }

  goOffline(): void {
    this.server.goDown();
  }

  goOnline(): void {
    this.server.isDown = false;
  }

  async expectNoUncaughtErrors(): Promise<void> {
    for (const tab of this.#tabs) expect(await tab.takeUncaught()).toEqual([]);
  }
}

/** Runs a browser for the enclosing suite. Returns a function that starts a server for one test. */
export function setUpHomes<Driver extends TestTab>(launch: () => Promise<Browser<Driver>>) {
  let browser: Browser<Driver>;
  let pages: RequestListener;
  beforeAll(async () => {
    [browser, pages] = await Promise.all([launch(), servePages()]);
  });
  afterAll(() => browser?.close());

  return async (kind: ServerKind = 'hocuspocus'): Promise<Home<Driver>> => {
    const hangs: ServerResponse[] = [];
    const server = await SyncServer.start(kind, (request, response) =>
      request.url === '/hang' ? hangs.push(response) : pages(request, response),
    );
    const home = new Home(browser, server, hangs);

    onTestFinished(async ({ task }) => {
      try {
        // A test that has failed may have left a tab hung.
        if (task.result?.state !== 'fail') await home.expectNoUncaughtErrors();
      } finally {
        await server.close();
        await browser.closeTabs();
      }
    });
    return home;
  };
}

/** A classic script has run by the time that its page has loaded. */
const servePages = () =>
  bundleApp(new URL('app.ts', import.meta.url), {
    esbuild: { format: 'iife' },
    html: () => '<!doctype html><title>Notes</title><script src="/app.js"></script>',
  });
