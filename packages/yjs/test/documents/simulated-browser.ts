import { setMaxListeners } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import type { DoyenNode } from '@doyen/core';
import { type Simulation, simulate } from '@doyen/core/testing';
import { expect, onTestFinished, vi } from 'vitest';
import { Dice } from '../../../../test-support/fuzz/dice.ts';
import { createTabsNode } from '../../../core/src/engines/tabs/join.ts';
import { testDouble } from '../../../core/src/engines/tabs/test-double.ts';
import { registry } from '../../../core/src/features/shared/registry.ts';
import { reportSiteDataCleared } from '../../../core/src/features/shared/site-data.ts';
import {
  type DocumentsFactory,
  type OpenDocument,
  type SharedDocuments,
  sharedDocuments,
} from '../../src/index.ts';
import { Network } from '../socket/network.ts';
import {
  ChannelOfTab,
  continueAs,
  currentTab,
  enter,
  exit,
  ownAs,
  runAs,
} from '../virtual-platform.ts';
import { SimulatedDisk } from './simulated-disk.ts';
import { type Kind, SimulatedServer } from './simulated-server.ts';

/** One page. Its functions run in its own context, so that their timers hang and end with it. */
export class Page {
  readonly id: string;
  readonly notes: SharedDocuments;
  readonly schemaVersion: number;
  /** The node with which it has last joined an election. */
  node: DoyenNode | undefined;
  /** The simulator's nodes: one for the page's timers, and one for each time that it has joined. */
  readonly nodes: string[];
  /** Keeps the page from reacting to what the other pages, or the next test's, do. */
  readonly unload: () => void;
  readonly openedAt = performance.now();
  readonly documents = new Map<OpenDocument, string>();

  constructor(id: string, factory: DocumentsFactory, user: string, schemaVersion: number) {
    this.id = id;
    this.schemaVersion = schemaVersion;
    this.nodes = [id];
    // Otherwise this would count as a hot reload of another page's definition.
    registry.clear();
    const notes = runAs(id, () => sharedDocuments('notes', factory, { schemaVersion })(user));
    const [family] = registry.values();
    this.unload = () => runAs(id, () => family.reset());
    onTestFinished(this.unload);
    this.adoptFactory();
    const bound = Object.entries(notes).map(([name, method]) => [
      name,
      (...values) => runAs(id, () => method(...values)),
    ]);
    this.notes = Object.fromEntries(bound);
  }

  /** The engine calls a resource's factory outside of any tab's context. */
  adoptFactory(): void {
    const [{ definition }] = registry.values();
    const lead = definition.factory;
    Object.assign(definition, { factory: (context) => runAs(this.id, () => lead(context)) });
  }

  open(name: string): OpenDocument {
    const document = this.notes.open(name);
    this.documents.set(document, name);
    document.doc.on('destroy', () => this.documents.delete(document));
    return document;
  }

  write({ doc }: OpenDocument, piece: string): void {
    runAs(this.id, () => doc.getText().insert(doc.getText().length, piece));
  }

  close({ doc }: OpenDocument): void {
    runAs(this.id, () => doc.destroy());
  }

  /** Opens a document, adds to it and closes it, all in one task. */
  jot(name: string, piece: string): void {
    const document = this.open(name);
    this.write(document, piece);
    this.close(document);
  }

  get snapshot() {
    return this.notes.getSnapshot();
  }
}

/** Pages that run `sharedDocuments()` on the tabs engine, with a real server's code. */
export class SimulatedBrowser {
  readonly sim: Simulation;
  readonly disk: SimulatedDisk;
  readonly server: SimulatedServer;
  readonly network: Network;
  readonly pages = new Map<string, Page>();
  /** What has been reported as uncaught or logged. The test must take out what it expects. */
  readonly errors: unknown[] = [];
  readonly warnings: string[] = [];
  /** The providers that have not been destroyed. */
  readonly providers = new Set<unknown>();
  login = 'ann';
  /** The `schemaVersion` of the pages that open from now on. */
  release = 0;
  /** Lets a test break the app's factory. */
  wrapFactory = (factory: DocumentsFactory, _page: string): DocumentsFactory => factory;
  readonly #events = new EventTarget();
  #count = 0;

  constructor(kind: Kind = 'hocuspocus', seed = 1) {
    const sim = simulate({ seed, engine: 'tabs', nodes: 0 });
    this.sim = sim;
    setMaxListeners(0, this.#events);
    this.disk = new SimulatedDisk(sim);
    enter(sim);
    this.server = new SimulatedServer(kind);
    this.network = new Network(sim, (end) => this.server.serve(end));

    const dice = new Dice(seed + 1);
    vi.spyOn(Math, 'random').mockImplementation(() => dice.below(2 ** 30) / 2 ** 30);
    vi.spyOn(crypto, 'getRandomValues').mockImplementation((array) =>
      (array as Uint32Array).map(() => dice.below(2 ** 32)),
    );
    vi.stubGlobal('MessageChannel', ChannelOfTab);
    vi.stubGlobal('indexedDB', this.disk.indexedDB);
    vi.stubGlobal('IDBKeyRange', this.disk.IDBKeyRange);
    vi.spyOn(console, 'warn').mockImplementation((text) => this.warnings.push(text));
    vi.stubGlobal('reportError', (error) => this.errors.push(error));
    vi.stubGlobal('addEventListener', (type, listener, options) => {
      const tab = currentTab();
      const deliver = () => this.#inPage(tab, listener);
      if (type === 'online') this.#events.addEventListener(type, deliver, options);
    });
    testDouble.join = async () => this.#join(currentTab());

    onTestFinished(async () => {
      // A page that reacted to its reset in the next test would use up that test's seeded dice.
      for (let turn = 0; turn < 5; turn++) await setImmediate();
      testDouble.join = null;
      this.server.close();
      exit();
      vi.unstubAllGlobals();
      vi.restoreAllMocks();
      expect(this.errors).toEqual([]);
    });
  }

  /** Opens a page, which subscribes as an app's status line would. */
  add({ user = 'ann', isSubscribed = true } = {}): Page {
    const id = `t${++this.#count}`;
    this.sim.add(id, { candidate: false });
    const page = new Page(id, this.wrapFactory(this.#factoryOf(id), id), user, this.release);
    this.pages.set(id, page);
    if (isSubscribed) page.notes.subscribe(() => undefined);
    return page;
  }

  /** Opens pages one after another, so that the first one leads. */
  async addReady(count: number): Promise<Page[]> {
    const pages: Page[] = [];
    while (pages.length < count) {
      const page = this.add();
      pages.push(page);
      await this.sim.runUntil(() => page.snapshot.status === 'ready');
    }
    return pages;
  }

  end(page: Page, { isCrash = false } = {}): void {
    this.pages.delete(page.id);
    this.disk.onTabEnd(page.id, { isCrash });
    for (const node of this.#nodesOf(page)) this.sim.crash(node);
    this.network.drop(page.id);
    page.unload();
  }

  suspend(page: Page, how: 'pause' | 'freeze' | 'resume'): void {
    for (const node of this.#nodesOf(page)) this.sim[how](node);
  }

  goOffline(): void {
    this.network.state = 'down';
    this.network.drop();
  }

  goOnline({ hasEvent = true } = {}): void {
    this.network.state = 'up';
    if (hasEvent) this.#events.dispatchEvent(new Event('online'));
  }

  async clearSiteData(): Promise<void> {
    this.disk.clear();
    await this.sim.run(5);
    runAs('', reportSiteDataCleared);
  }

  /** Runs the simulation until the promise has settled. */
  async settle<Result>(promise: Promise<Result>): Promise<Result> {
    let isSettled = false;
    promise.finally(() => (isSettled = true)).catch(() => undefined);
    await this.sim.runUntil(() => isSettled);
    return promise;
  }

  get leader(): Page | undefined {
    return this.awake.find(({ node }) => node?.leadership.isSelf);
  }

  get awake(): Page[] {
    const { awake } = this.sim;
    return [...this.pages.values()].filter(({ id }) => awake.includes(id));
  }

  #nodesOf({ nodes }: Page): string[] {
    const { running } = this.sim;
    return nodes.filter((node) => running.includes(node));
  }

  #join(tab: string) {
    const page = this.pages.get(tab);
    // The page has ended, so it gets no further.
    if (!page) return new Promise<never>(() => undefined);

    const id = `${tab}.${page.nodes.length}`;
    page.nodes.push(id);
    // A simulation has one cluster, so the others share the platform of the page's timers.
    const node =
      page.schemaVersion > 0
        ? createTabsNode(
            { cluster: `v${page.schemaVersion}`, id },
            this.sim.node(tab).engine.platform,
          )
        : this.sim.add(id);
    page.node = node;
    ownAs(tab, node);
    // After a clearing of site data, a resource leaves through the engine, and then sets a timer to
    // rejoin, which must be this tab's.
    const leave = node.engine.leave.bind(node.engine);
    node.engine.leave = () => {
      node.engine.leave = leave;
      continueAs(tab);
      return node.leave();
    };
    return node;
  }

  #inPage(tab: string, act: () => void): void {
    if (!this.pages.has(tab)) return;
    void this.sim.sleep(0, { node: tab }).then(() => runAs(tab, act));
  }

  #factoryOf(tab: string): DocumentsFactory {
    const browser = this;
    const { release } = this;
    class Socket extends this.network.WebSocket {
      constructor(url: string) {
        super(`${url}&login=${browser.login}&schema=${release}`);
      }
    }

    const factory = this.server.factory(Socket as typeof WebSocket, (provider) => {
      const destroy = provider.destroy.bind(provider);
      this.providers.add(provider);
      provider.destroy = () => this.providers.delete(provider) && destroy();
    });
    return (context) => {
      const create = runAs(tab, () => factory(context));
      return (name, doc) => runAs(tab, () => create(name, doc));
    };
  }
}

export const textOf = ({ doc }: OpenDocument): string => doc.getText().toString();
