import type { FencingToken } from '@doyen/core';
import { type DoyenNode, join, tabKey } from '@doyen/core/tabs';
import * as Y from 'yjs';
import { countPlatform } from '../../../../../test-support/in-page/baseline.ts';
import { blockFor } from '../../../../../test-support/in-page/block.ts';
import { writeGuarded } from '../../../../../test-support/in-page/guarded-write.ts';
import { type DoyenProvider, doyenProvider } from '../../../src/index.ts';

/** Options for opening a document. */
export interface Entry {
  readonly name: string;
  readonly room: string;
  /** Uses the tab key instead of `name` as the node ID. */
  readonly isKeyed?: boolean;
  readonly candidate?: boolean;
}

interface Opened {
  readonly node: DoyenNode;
  readonly provider: DoyenProvider;
}

/** The test driver that runs inside a page or worker. */
class TestPage {
  readonly doc = new Y.Doc();
  readonly faults: string[] = [];
  /** Records leader changes and the end of each local term. */
  readonly log: string[] = [];
  /** The number of restores from the back/forward cache. */
  restored = 0;
  #opened: Opened | null = null;
  #token: FencingToken | null = null;

  /** Text to insert on `pagehide`. */
  bye = '';

  readonly countPlatform = countPlatform;

  constructor() {
    // Registered first, so that it runs before the node leaves.
    addEventListener('pagehide', () => this.bye && this.write(this.bye));
    addEventListener('pageshow', ({ persisted }) => {
      if (persisted) this.restored += 1;
    });
  }

  async enter({ name, room, isKeyed = false, candidate = true }: Entry): Promise<void> {
    const id = isKeyed ? await tabKey() : name;
    const node = await join({ cluster: room, id, candidate });
    const provider = doyenProvider(this.doc, { node, room });
    provider.awareness.setLocalStateField('name', name);
    provider.on('fault', ({ code }) => this.faults.push(code));
    this.#opened = { node, provider };
    this.#follow(node);
  }

  async leave(): Promise<void> {
    this.#opened?.provider.destroy();
    await this.#opened?.node.leave();
    this.#opened = null;
  }

  connect(): void {
    this.#opened?.provider.connect();
  }

  disconnect(): void {
    this.#opened?.provider.disconnect();
  }

  /** Switches to worker timers, as a hidden page does. */
  useWorker(): void {
    Object.defineProperty(document, 'visibilityState', { value: 'hidden', configurable: true });
    document.dispatchEvent(new Event('visibilitychange', { bubbles: true }));
    Reflect.deleteProperty(document, 'visibilityState');
  }

  write(text: string): void {
    this.doc.getText('text').insert(0, text);
  }

  /** Attempts a fenced write with this page's latest term, and returns the outcome. */
  async writeAsLeader(): Promise<string> {
    return this.#token ? writeGuarded(this.#token) : 'no token';
  }

  /** Blocks the event loop, then writes and returns whether it is the leader, all in one task. */
  hang(ms: number, text: string): boolean {
    blockFor(ms);
    this.write(text);
    return this.isLeader;
  }

  get text(): string {
    return this.doc.getText('text').toString();
  }

  get isLeader(): boolean {
    return this.#opened?.node.leadership.isSelf ?? false;
  }

  get id(): string {
    return this.#opened?.node.id ?? '';
  }

  get leader(): string {
    return this.#opened?.node.leadership.current?.id ?? '';
  }

  get epoch(): number {
    return this.#opened?.node.leadership.epoch ?? 0;
  }

  get memberCount(): number {
    return this.#opened?.node.members.length ?? 0;
  }

  get isSynced(): boolean {
    return this.#opened?.provider.synced ?? false;
  }

  get status(): string {
    return this.#opened?.provider.status ?? 'none';
  }

  get names(): string[] {
    const states = this.#opened?.provider.awareness.getStates().values() ?? [];
    return [...states].map((state) => String(state['name'])).sort();
  }

  #follow(node: DoyenNode): void {
    node.leadership.addEventListener('change', ({ leader, epoch }) => {
      this.log.push(`leader ${leader?.id ?? null} ${epoch}`);
    });
    void node.leadership.lead(async ({ signal, token, epoch }) => {
      this.#token = token;
      signal.addEventListener('abort', () => this.log.push(`end ${epoch} ${this.isLeader}`));
    });
  }
}

export type { TestPage };

Object.assign(globalThis, { page: new TestPage() });
