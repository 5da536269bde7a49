import './virtual-platform.ts';
import { randomUUID } from 'node:crypto';
import { type SimulateOptions, type Simulation, simulate } from '@doyen/core/testing';
import { docs, setupWSConnection } from '@y/websocket-server/utils';
import { WebsocketProvider } from 'y-websocket';
import * as Y from 'yjs';
import { type DoyenProvider, doyenProvider, type ProviderFault } from '../src/index.ts';
import { type Gate, gate } from '../src/server/index.ts';
import { LeaderConnection } from '../src/upstream/leader-connection.ts';
import { enter, exit, own, runAs } from './virtual-platform.ts';
import { Wires } from './wire.ts';

/** One tab: a document, and a provider on a simulated node. */
export interface Tab {
  readonly id: string;
  readonly doc: Y.Doc;
  readonly provider: DoyenProvider;
  readonly faults: ProviderFault[];
}

/** A plain y-websocket client. */
export interface Outsider {
  readonly doc: Y.Doc;
  readonly provider: WebsocketProvider;
  close(): void;
}

export interface ProviderClusterOptions extends Omit<SimulateOptions, 'started'> {
  /** If `false`, tabs sync only with each other. @defaultValue true */
  readonly hasServer?: boolean;
  /** @defaultValue true */
  readonly hasGate?: boolean;
  readonly fallback?: boolean;
}

// A term starts outside any tab's context. Its timers would keep running while the leader is paused or has crashed.
const idsByInstance = new Map<string, string>();
const { run } = LeaderConnection.prototype;
LeaderConnection.prototype.run = function (term) {
  return runAs(idsByInstance.get(term.token.holder) ?? '', () => run.call(this, term));
};

/** A cluster of tabs around a real y-websocket server, in virtual time. */
export class ProviderCluster {
  readonly sim: Simulation;
  readonly gate: Gate | null;
  readonly wires: Wires;
  /** The latest tab for each id, including crashed ones. */
  readonly tabs = new Map<string, Tab>();
  readonly #options: ProviderClusterOptions;
  readonly #room = `room-${randomUUID()}`;
  readonly #opened: Tab[] = [];
  readonly #guests: (() => void)[] = [];
  readonly #contents = new Map<string, (doc: Y.Doc) => void>();

  constructor(options: ProviderClusterOptions) {
    const { hasServer: _server, hasGate = true, fallback: _fallback, ...simulation } = options;
    this.#options = options;
    this.gate = hasGate ? gate() : null;
    this.wires = new Wires((socket, request) => {
      if (this.gate?.admit(socket, request) === false) return;
      setupWSConnection(socket as never, request as never);
    }, seededLatency(options.seed));
    this.sim = simulate({
      ...simulation,
      started: (node) => {
        own(node);
        idsByInstance.set(node.instance, node.id);
        // Application code runs only after the page has loaded.
        queueMicrotask(() => this.#open(node.id));
      },
    });
    enter(this.sim);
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

  /** The client IDs of the server's awareness states, in order. An alias counts as the ID that it contains (Y3d). */
  get serverClients(): number[] {
    return [...this.serverDoc.awareness.getStates().keys()].map((id) => id % 2 ** 32).sort();
  }

  get leader(): Tab | undefined {
    return this.running.find(({ id }) => this.sim.node(id).leadership.isSelf);
  }

  get followers(): Tab[] {
    return this.running.filter(({ id }) => !this.sim.node(id).leadership.isSelf);
  }

  get serverDoc(): Y.Doc & { awareness: DoyenProvider['awareness'] } {
    const doc = docs.get(this.#room);
    if (!doc) throw new Error('nobody has connected yet');
    return doc;
  }

  /** Connects a plain y-websocket client. */
  enter(): Outsider {
    const doc = new Y.Doc();
    const provider = new WebsocketProvider('ws://server', this.#room, doc, {
      WebSocketPolyfill: this.wires.socketClass('outsider') as typeof WebSocket,
      disableBc: true,
    });
    const close = (): void => {
      provider.destroy();
      doc.destroy();
    };
    this.#guests.push(close);
    return { doc, provider, close };
  }

  /** Sets the initial content for a tab that has not started yet. */
  prepare(id: string, fill: (doc: Y.Doc) => void): void {
    this.#contents.set(id, fill);
  }

  crash(id: string): void {
    this.sim.crash(id);
    for (const wire of this.wires.of(id)) wire.cut();
  }

  /** Pauses a tab without notifying it. */
  pause(id: string): void {
    this.sim.pause(id);
    for (const wire of this.wires.of(id)) wire.hold();
  }

  /** Pauses a tab after sending it the `freeze` event. */
  freeze(id: string): void {
    this.sim.freeze(id);
    for (const wire of this.wires.of(id)) wire.hold();
  }

  resume(id: string): void {
    this.sim.resume(id);
    for (const wire of this.wires.of(id)) wire.release();
  }

  /** Disconnects all clients and makes the server unreachable. */
  stopServer(): void {
    this.wires.isReachable = () => false;
    for (const wire of [...this.wires.all]) wire.server.terminate();
  }

  startServer(): void {
    this.wires.isReachable = (id) => id === 'outsider' || this.sim.running.includes(id);
  }

  /** Whether all documents, including the server's, are equal. */
  get isConverged(): boolean {
    const all = this.running.map(({ doc }) => doc);
    if (this.#options.hasServer !== false) all.push(this.serverDoc);
    const [first = '', ...others] = all.map(shown);
    return others.every((other) => other === first);
  }

  shown(): string {
    const all = this.running.map(({ id, doc }) => `${id}: ${shown(doc)}`);
    if (this.#options.hasServer !== false) all.push(`server: ${shown(this.serverDoc)}`);
    return all.join('\n');
  }

  /** Destroys everything, including crashed tabs, whose timers would otherwise keep running. */
  close(): void {
    for (const { provider, doc } of this.#opened) {
      provider.destroy();
      doc.destroy();
    }
    for (const close of this.#guests) close();
    for (const wire of [...this.wires.all]) wire.server.terminate();
    docs.get(this.#room)?.destroy();
    docs.delete(this.#room);
    exit();
  }

  #open(id: string): void {
    if (!this.sim.running.includes(id)) return;
    const doc = new Y.Doc();
    // Yjs orders concurrent edits by client id, so derive it from the seed for reproducibility.
    doc.clientID = 1 + ((this.#opened.length * 2_654_435_761 + this.sim.seed) % 2 ** 31);
    this.#contents.get(id)?.(doc);
    const { hasServer = true, fallback = false } = this.#options;
    const provider = runAs(id, () =>
      doyenProvider(doc, {
        node: this.sim.node(id),
        room: this.#room,
        fallback,
        ...(hasServer && { url: 'ws://server', WebSocket: this.wires.socketClass(id) }),
      }),
    );
    const tab: Tab = { id, doc, provider, faults: [] };
    provider.on('fault', (fault) => tab.faults.push(fault));
    this.tabs.set(id, tab);
    this.#opened.push(tab);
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

function seededLatency(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state * 1_103_515_245 + 12_345) % 2 ** 31;
    return 5 + (state % 20);
  };
}
