// Runs the unmodified providers, on a plain WebSocket or on a shared one.
import { join } from '@doyen/core';
import { broadcastChannel } from '@doyen/core/transport';
import { HocuspocusProvider, HocuspocusProviderWebsocket } from '@hocuspocus/provider';
import type { Awareness } from 'y-protocols/awareness';
import { WebsocketProvider } from 'y-websocket';
import * as Y from 'yjs';
import { guardListeners, sharedSocket } from '../../../src/index.ts';
import type { ServerKind } from '../servers.ts';

export interface Entry {
  readonly kind: ServerKind;
  readonly socket: 'plain' | 'tabs' | 'node';
  readonly url: string;
  readonly room: string;
  /** Shown as its cursor. */
  readonly name: string;
  readonly token?: string;
  readonly user?: string;
  readonly sessionAwareness?: boolean;
  readonly resyncInterval?: number;
  readonly disableBc?: boolean;
}

/** One document's provider, and what it has reported. */
abstract class Editor {
  readonly doc = new Y.Doc();
  /**
   * The reported statuses. On Hocuspocus, repeats are left out, because each move to a new
   * connection reports `connected` again (Y31a).
   */
  readonly statuses: string[] = [];
  readonly closeCodes: number[] = [];
  /** Stateless messages, or y-websocket's custom ones. */
  readonly messages: string[] = [];
  refusalCount = 0;
  /** The length of the text when the provider first reported `synced`. */
  syncedLength: number | null = null;
  abstract readonly awareness: Awareness;
  abstract readonly isSaved: boolean;
  abstract send(message: string): void;
  abstract setToken(token: string): void;
  abstract destroy(): void;

  get text(): Y.Text {
    return this.doc.getText('text');
  }

  get cursors(): string[] {
    return [...this.awareness.getStates().values()].map(({ name }) => String(name)).sort();
  }

  write(text: string): void {
    this.text.insert(this.text.length, text);
  }

  protected readonly onStatus = ({ status }: { status: string }): void => {
    const isRepeat = this instanceof HocuspocusEditor && status === this.statuses.at(-1);
    if (status !== 'connecting' && !isRepeat) this.statuses.push(status);
  };

  protected readonly onSynced = (): void => {
    this.syncedLength ??= this.text.length;
  };
}

class WebsocketEditor extends Editor {
  readonly provider: WebsocketProvider;
  readonly awareness: Awareness;

  constructor(entry: Entry, WebSocketPolyfill: typeof WebSocket) {
    super();
    const { url, room, token, resyncInterval = -1, disableBc = true } = entry;
    const params = token === undefined ? {} : { token };
    const options = { params, resyncInterval, disableBc, WebSocketPolyfill };
    const provider = new WebsocketProvider(url, room, this.doc, options);
    this.provider = provider;
    this.awareness = provider.awareness;
    provider.on('status', this.onStatus);
    provider.on('sync', this.onSynced);
    provider.on('connection-close', (event) => event && this.closeCodes.push(event.code));
    provider.on('closed', () => this.refusalCount++);
    provider.messageHandlers[CUSTOM] = (_, { arr }) =>
      void this.messages.push(new TextDecoder().decode(arr.subarray(1)));
  }

  get isSaved(): boolean {
    return this.provider.synced;
  }

  send(message: string): void {
    this.provider.ws?.send(Uint8Array.of(CUSTOM, ...new TextEncoder().encode(message)));
  }

  setToken(token: string): void {
    this.provider.params = { token };
  }

  destroy(): void {
    this.provider.destroy();
  }
}

class HocuspocusEditor extends Editor {
  readonly provider: HocuspocusProvider;
  readonly awareness: Awareness;
  #token: string;

  constructor(entry: Entry, WebSocketPolyfill: typeof WebSocket) {
    super();
    const { url, room, token = '', sessionAwareness = true } = entry;
    this.#token = token;
    // As in an application, a page's documents share its socket.
    const websocketProvider =
      sockets.get(url) ??
      new HocuspocusProviderWebsocket({ url, WebSocketPolyfill, maxDelay: 1000 });
    sockets.set(url, websocketProvider);
    this.provider = new HocuspocusProvider({
      ...{ websocketProvider, sessionAwareness, name: room, document: this.doc },
      token: () => this.#token,
      onStatus: this.onStatus,
      onSynced: this.onSynced,
      onAuthenticationFailed: () => this.refusalCount++,
      onStateless: ({ payload }) => this.messages.push(payload),
    });
    this.provider.on('disconnect', ({ event }: { event: CloseEvent }) =>
      this.closeCodes.push(event.code),
    );
    this.awareness = this.provider.awareness as Awareness;
    this.onStatus(websocketProvider.status === 'connected' ? websocketProvider : CONNECTING);
    this.provider.attach();
  }

  get isSaved(): boolean {
    return this.provider.synced && this.provider.unsyncedChanges === 0;
  }

  send(message: string): void {
    this.provider.sendStateless(message);
  }

  setToken(token: string): void {
    this.#token = token;
  }

  destroy(): void {
    this.provider.destroy();
  }
}

const CUSTOM = 100;
const CONNECTING = { status: 'connecting' };
const sockets = new Map<string, HocuspocusProviderWebsocket>();

async function socketClassOf({ kind, socket, user = 'ann' }: Entry): Promise<typeof WebSocket> {
  if (socket === 'plain') return WebSocket;
  if (kind !== 'y-websocket') return sharedSocket('hocuspocus', { user });
  if (socket === 'tabs') return sharedSocket('y-websocket', { user });
  const node = await join({ cluster: 'editors', transport: broadcastChannel() });
  return sharedSocket('y-websocket', { node });
}

const warnings: string[] = [];
console.warn = (...parts: unknown[]) => warnings.push(parts.join(' '));

export const app = {
  // The imports of the guide's first snippet.
  ...{ Y, WebsocketProvider, guardListeners, sharedSocket },
  warnings,
  /** By room. */
  editors: {} as Record<string, Editor>,

  async open(entry: Entry): Promise<void> {
    const Class = entry.kind === 'y-websocket' ? WebsocketEditor : HocuspocusEditor;
    const editor = new Class(entry, await socketClassOf(entry));
    editor.awareness.setLocalStateField('name', entry.name);
    app.editors[entry.room] = editor;
  },

  at: (room: string) => app.editors[room] as Editor,

  view(room: string) {
    const { text, cursors, isSaved, statuses, closeCodes, messages, refusalCount, syncedLength } =
      app.at(room);
    // Each edit is a letter, so that their order does not matter.
    const letters = text.length < 100 ? [...text.toString()].sort().join('') : `${text.length}`;
    return {
      letters,
      cursors,
      isSaved,
      statuses,
      closeCodes,
      messages,
      refusalCount,
      syncedLength,
    };
  },
};

Object.assign(globalThis, { app });
