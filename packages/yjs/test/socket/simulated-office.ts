import type { DoyenNode } from '@doyen/core';
import { type Simulation, simulate } from '@doyen/core/testing';
import { HocuspocusProvider, HocuspocusProviderWebsocket } from '@hocuspocus/provider';
import { Hocuspocus } from '@hocuspocus/server';
import { docs, getYDoc, setupWSConnection } from '@y/websocket-server/utils';
import { onTestFinished, vi } from 'vitest';
import type { Awareness } from 'y-protocols/awareness';
import { WebsocketProvider } from 'y-websocket';
import * as Y from 'yjs';
import type { SimPage } from '../../../core/src/testing/simulator/sim-browser.ts';
import { sharedSocket } from '../../src/index.ts';
import { groupOnNode } from '../../src/socket/groups.ts';
import { HOCUSPOCUS } from '../../src/socket/protocols/hocuspocus.ts';
import { VirtualSocket } from '../../src/socket/virtual-socket.ts';
import { ChannelOfTab, enter, exit, own, runAs } from '../virtual-platform.ts';
import { Network, type ServerEnd, serveHocuspocus } from './network.ts';

export interface OfficeOptions {
  readonly seed?: number;
  readonly engine?: 'tabs' | 'mesh';
  readonly protocol?: 'y-websocket' | 'hocuspocus';
}

/** An unmodified provider in a simulated tab. An outsider has no tab, and a plain socket. */
export interface Editor {
  readonly tab: string;
  readonly room: string;
  readonly doc: Y.Doc;
  readonly awareness: Awareness;
  readonly provider: WebsocketProvider | HocuspocusProvider;
  readonly statuses: string[];
  readonly closeCodes: number[];
  write(text: string): void;
  destroy(): void;
}

/** Simulated members that share a connection to a real server's code. */
export class SimulatedOffice {
  readonly sim: Simulation;
  readonly network: Network;
  /** A test can replace the server. */
  serve: (end: ServerEnd) => void;
  readonly #protocol: OfficeOptions['protocol'];
  readonly #hocuspocus = new Hocuspocus({ quiet: true, flushDelay: false });
  readonly #editors: Editor[] = [];

  constructor({ seed = 1, engine = 'tabs', protocol = 'y-websocket' }: OfficeOptions = {}) {
    this.sim = simulate({ seed, engine, nodes: 0, started: own });
    this.#protocol = protocol;
    this.serve = (end) => {
      if (protocol === 'hocuspocus') serveHocuspocus(this.#hocuspocus, end);
      else setupWSConnection(end as never, { url: new URL(end.url).pathname } as never);
    };
    this.network = new Network(this.sim, (end) => this.serve(end));
    enter(this.sim);
    vi.stubGlobal('WebSocket', this.network.WebSocket);
    vi.stubGlobal('MessageChannel', ChannelOfTab);
    onTestFinished(() => this.close());
  }

  /** Returns the server's document, which then stays in memory. */
  async document(room = 'doc'): Promise<Y.Doc> {
    if (this.#protocol === 'y-websocket') return getYDoc(room) as unknown as Y.Doc;
    return (await this.#hocuspocus.openDirectConnection(room)).document as Y.Doc;
  }

  /** Starts the tab if necessary. */
  open(tab: string, { room = 'doc', resyncInterval = -1, doc = new Y.Doc() } = {}): Editor {
    if (tab !== '' && !this.sim.running.includes(tab)) this.sim.add(tab);
    const node = tab === '' ? undefined : this.sim.node(tab);
    const editor = runAs(tab, () => {
      const statuses: string[] = [];
      const closeCodes: number[] = [];
      const { provider, destroy } =
        this.#protocol === 'y-websocket'
          ? openWebsocket(doc, { room, node, resyncInterval, closeCodes })
          : openHocuspocus(doc, { room, node });
      (provider as WebsocketProvider).on('status', ({ status }) => {
        // Only on Hocuspocus may a move repeat `connected` (Y31a).
        const isRepeat = this.#protocol === 'hocuspocus' && status === statuses.at(-1);
        if (status !== 'connecting' && !isRepeat) statuses.push(status);
      });
      const awareness = provider.awareness as Awareness;
      awareness.setLocalStateField('name', tab || 'outsider');
      const text = doc.getText('text');
      return {
        ...{ tab, room, doc, awareness, provider, statuses, closeCodes },
        write: (piece: string) => runAs(tab, () => text.insert(text.length, piece)),
        destroy: () => runAs(tab, destroy),
      };
    });
    this.#editors.push(editor);
    return editor;
  }

  /** Opens the tabs one after another, so that the first one leads. */
  async openAll<const Tabs extends readonly string[]>(...tabs: Tabs) {
    const editors: Editor[] = [];
    for (const tab of tabs) {
      const editor = this.open(tab);
      editors.push(editor);
      await this.sim.runUntil(() => editor.provider.synced);
    }
    await this.sim.run(2000);
    return editors as { -readonly [Index in keyof Tabs]: Editor };
  }

  crash(tab: string): void {
    this.sim.crash(tab);
    this.network.drop(tab);
  }

  /** Pauses a tab until `sim.resume()`, and makes it miss the other tabs' messages. */
  print(tab: string): void {
    this.sim.pause(tab);
    (this.sim.node(tab).engine.platform as SimPage).print();
  }

  close(): void {
    // Each y-websocket provider holds a listener for the process's exit.
    for (const { provider } of this.#editors.splice(0))
      if (provider instanceof WebsocketProvider) process.off('exit', provider._exitHandler);
    docs.clear();
    exit();
  }
}

export const textOf = ({ doc }: { doc: Y.Doc }): string => doc.getText('text').toString();

export const cursorsOf = ({ awareness }: Editor): string[] =>
  [...awareness.getStates().values()].map(({ name }) => String(name)).sort();

interface Entry {
  readonly room: string;
  readonly node: DoyenNode | undefined;
}

function openWebsocket(
  doc: Y.Doc,
  entry: Entry & { resyncInterval: number; closeCodes: number[] },
) {
  const { room, node, resyncInterval, closeCodes } = entry;
  const WebSocketPolyfill = node ? sharedSocket('y-websocket', { node }) : WebSocket;
  const options = { WebSocketPolyfill, resyncInterval, disableBc: true };
  const provider = new WebsocketProvider('ws://server', room, doc, options);
  provider.on('connection-close', (event) => event && closeCodes.push(event.code));
  return { provider, destroy: () => provider.destroy() };
}

/**
 * For Hocuspocus, `sharedSocket()` takes no `node` and needs a real browser's tabs. This builds the
 * same socket class from its parts, on a simulated node.
 */
function openHocuspocus(document: Y.Doc, { room: name, node }: Entry) {
  class Shared extends VirtualSocket {
    constructor(url: string) {
      const target = { protocol: HOCUSPOCUS, url, subprotocols: [] };
      super({
        ...target,
        attach: (listener) => groupOnNode(node as DoyenNode, 'key', target).add(listener),
        onUnshare: (reason) => unshared.push(reason),
      });
    }
  }
  const websocketProvider = new HocuspocusProviderWebsocket({
    ...{ url: 'ws://server', jitter: false, maxDelay: 2000 },
    WebSocketPolyfill: node ? Shared : WebSocket,
  });
  const provider = new HocuspocusProvider({ websocketProvider, name, document });
  provider.attach();
  const destroy = () => {
    provider.destroy();
    websocketProvider.destroy();
  };
  return { provider, destroy };
}

/** Why Hocuspocus sockets have stopped sharing. */
export const unshared: string[] = [];
