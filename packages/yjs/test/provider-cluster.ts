import './virtual-platform.ts';
import type { SendResult } from '@doyen/core';
import { type SimulateOptions, type Simulation, simulate } from '@doyen/core/testing';
import * as Y from 'yjs';
import { type DoyenProvider, doyenProvider, type ProviderFault } from '../src/index.ts';
import { enter, exit, own, runAs } from './virtual-platform.ts';

/** One tab: a document, and a provider on a simulated node. */
export interface Tab {
  readonly id: string;
  readonly doc: Y.Doc;
  readonly provider: DoyenProvider;
  readonly faults: ProviderFault[];
}

export interface ProviderClusterOptions extends Omit<SimulateOptions, 'started'> {
  /** Whether tabs start without a document, so that the test opens them all. */
  readonly isBlank?: boolean;
}

/** A cluster of tabs that have one document open, in virtual time. */
export class ProviderCluster {
  readonly sim: Simulation;
  /** The latest tab for each id, including crashed ones. */
  readonly tabs = new Map<string, Tab>();
  readonly #opened: Tab[] = [];
  readonly #contents = new Map<string, (doc: Y.Doc) => void>();

  constructor({ isBlank, ...options }: ProviderClusterOptions) {
    this.sim = simulate({
      ...options,
      started: (node) => {
        own(node);
        // Application code runs only after the page has loaded.
        if (!isBlank) queueMicrotask(() => this.#load(node.id));
      },
    });
    enter(this.sim);
  }

  /** Opens a document on a node, besides any that it has open. */
  open(id: string, room: string, doc = this.#createDoc()): Tab {
    const provider = runAs(id, () => doyenProvider(doc, { node: this.sim.node(id), room }));
    const tab: Tab = { id, doc, provider, faults: [] };
    provider.on('fault', (fault) => tab.faults.push(fault));
    this.#opened.push(tab);
    return tab;
  }

  /**
   * Passes whatever a node sends through `handle`, which calls `send()` unless the message is to be
   * lost. Returns a function that undoes this.
   */
  intercept(
    id: string,
    handle: (
      message: { to: string | null; data: Uint8Array },
      send: () => SendResult,
    ) => SendResult,
  ): () => void {
    const { engine } = this.sim.node(id);
    const { send } = engine;
    engine.send = (message) =>
      handle({ to: message.to, data: message.data as Uint8Array }, () =>
        send.call(engine, message),
      );
    return () => {
      engine.send = send;
    };
  }

  /** Sends data on the providers' channel, bypassing the sender's provider. */
  sendRaw(from: string, to: string, data: unknown): void {
    this.sim.node(from).engine.send({ channel: 'doyen/yjs', to, instance: null, data, epoch: 0 });
  }

  /** Runs a user action in a tab. */
  act(id: string, what: (tab: Tab) => void): void {
    runAs(id, () => what(this.tab(id)));
  }

  tab(id: string): Tab {
    const tab = this.tabs.get(id);
    if (!tab) throw new Error(`no tab ${id}`);
    return tab;
  }

  get running(): Tab[] {
    return this.sim.running.map((id) => this.tab(id));
  }

  get leader(): Tab | undefined {
    return this.running.find(({ id }) => this.sim.node(id).leadership.isSelf);
  }

  get followers(): Tab[] {
    return this.running.filter(({ id }) => !this.sim.node(id).leadership.isSelf);
  }

  /** Sets the initial content for a tab that has not started yet. */
  prepare(id: string, fill: (doc: Y.Doc) => void): void {
    this.#contents.set(id, fill);
  }

  /** Whether every running node has opened the document and synced it. */
  get isSynced(): boolean {
    return this.sim.running.every((id) => this.tabs.get(id)?.provider.synced);
  }

  /** Whether all documents are equal. */
  get isConverged(): boolean {
    return new Set(this.running.map(({ doc }) => shown(doc))).size === 1;
  }

  shown(): string {
    return this.running.map(({ id, doc }) => `${id}: ${shown(doc)}`).join('\n');
  }

  /** Destroys everything, including crashed tabs, whose timers would otherwise keep running. */
  close(): void {
    for (const { provider, doc } of this.#opened) {
      provider.destroy();
      doc.destroy();
    }
    exit();
  }

  #load(id: string): void {
    if (!this.sim.running.includes(id)) return;
    const doc = this.#createDoc();
    this.#contents.get(id)?.(doc);
    this.tabs.set(id, this.open(id, 'notes', doc));
  }

  #createDoc(): Y.Doc {
    const doc = new Y.Doc();
    // Yjs orders concurrent edits by client id, so derive it from the seed for reproducibility.
    doc.clientID = 1 + ((this.#opened.length * 2_654_435_761 + this.sim.seed) % 2 ** 31);
    return doc;
  }
}

/** Serializes the shared types that tests write to. */
function shown(doc: Y.Doc): string {
  return JSON.stringify({
    text: doc.getText('text').toString(),
    scratch: doc.getText('scratch').toString(),
    map: Object.fromEntries([...doc.getMap('map')].sort()),
  });
}
