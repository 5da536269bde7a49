// The real servers and providers, on a simulated network.
import { HocuspocusProvider, HocuspocusProviderWebsocket } from '@hocuspocus/provider';
import { Hocuspocus } from '@hocuspocus/server';
import { docs, getYDoc, setPersistence, setupWSConnection } from '@y/websocket-server/utils';
import * as decoding from 'lib0/decoding';
import { WebsocketProvider } from 'y-websocket';
import * as Y from 'yjs';
import type { DocumentsFactory } from '../../src/index.ts';
import { type ServerEnd, serveHocuspocus } from '../socket/network.ts';
import { runAs } from '../virtual-platform.ts';

/** `hocuspocus-plain` has no `sessionAwareness`, and `silent` is a y-websocket without echoes. */
export const KINDS = ['y-websocket', 'hocuspocus', 'hocuspocus-plain', 'silent'] as const;
export type Kind = (typeof KINDS)[number];

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

export class SimulatedServer {
  readonly verdicts = new Map<string, 'read' | 'deny'>();
  /** The documents that clients have asked for, in order. */
  readonly attempts: string[] = [];
  /** Every frame that has arrived, as text, with the login that its socket was opened with. */
  readonly frames: { login: string; text: string }[] = [];
  /** More options for each `HocuspocusProvider`. */
  providerOptions = {};
  /** How long the store takes to read a document. y-websocket answers meanwhile. */
  loadMs = (): number => 0;
  /** How long Hocuspocus takes to unload a document. */
  storeMs = 0;
  /** Whether y-websocket replaces a stored document with one that it has yet to load. */
  overwrites = false;
  /** Drops edits without a word, as y-partyserver does while a document is locked. */
  isLocked = false;
  maxPayload = Infinity;
  /** Lower numbers are refused as `outdated`. */
  minSchemaVersion = 0;
  denialReason = 'denied';
  readonly #kind: Kind;
  #hocuspocus = this.#startHocuspocus();
  /** The store, which gets each edit immediately. */
  #documents = new Map<string, Y.Doc>();

  constructor(kind: Kind) {
    this.#kind = kind;
    const loaded = new WeakSet<Y.Doc>();
    setPersistence({
      provider: null,
      bindState: async (name, document) => {
        const delayMs = this.loadMs();
        const stored = this.document(name);
        document.on('update', (update) => Y.applyUpdate(stored, update));
        if (delayMs > 0) await sleep(delayMs);
        if (docs.get(name) !== document && delayMs > 0) return;
        follow(stored, document);
        loaded.add(document);
      },
      writeState: async (name, document) => {
        if (!this.overwrites || loaded.has(document)) return;
        this.#documents.set(name, load(Y.encodeStateAsUpdate(document)));
      },
    });
  }

  serve(end: ServerEnd): void {
    const url = new URL(end.url);
    const login = url.searchParams.get('login') ?? '';
    end.on('message', (data) => this.frames.push({ login, text: Buffer.from(data).toString() }));

    const isHocuspocus = this.#kind.startsWith('hocuspocus');
    const verdict = isHocuspocus ? undefined : this.#judge(url.pathname.slice(1), url.searchParams);
    if (verdict === 'deny' || verdict === 'outdated') {
      end.close(4403, verdict === 'deny' ? this.denialReason : verdict);
      return;
    }

    const [emit, send] = [end.emit.bind(end), end.send.bind(end)];
    let isHandling = false;
    end.send = (data) => {
      const isEcho = isHandling && data[0] === 0 && data[1] === 2;
      if (!isEcho || this.#kind !== 'silent') send(data);
    };
    end.emit = (type, ...values) => {
      if (type === 'message' && values[0].length > this.maxPayload) {
        end.close(1009);
        return true;
      }
      const isDropping = verdict === 'read' || this.isLocked;
      if (type === 'message' && isDropping && isEdit(values[0], isHocuspocus)) return true;
      isHandling = true;
      emit(type, ...values);
      isHandling = false;
      return true;
    };

    if (isHocuspocus) serveHocuspocus(this.#hocuspocus, end);
    else setupWSConnection(end as never, { url: url.pathname } as never);
  }

  /** Closes each document, as Hocuspocus does before it shuts down. */
  closeDocuments(name?: string): void {
    this.#hocuspocus.closeConnections(name);
  }

  /** Resolves once Hocuspocus could exit. New sockets reach its successor. */
  shutDown(): Promise<void> {
    const stopping = this.#hocuspocus;
    this.#hocuspocus = this.#startHocuspocus();
    return runAs('', () => stopping.destroy());
  }

  /** Returns a function that restores the store. Close every socket before you call that. */
  backUp(): () => void {
    const states = [...this.#documents].map(([name, doc]) => [name, Y.encodeStateAsUpdate(doc)]);
    return () => {
      this.#documents = new Map(states.map(([name, state]) => [name, load(state)]));
      this.#hocuspocus = this.#startHocuspocus();
      docs.clear();
    };
  }

  document(name: string): Y.Doc {
    return this.#documents.getOrInsertComputed(name, () => new Y.Doc());
  }

  /** The document that the server is serving, with its awareness. */
  live(name: string) {
    return this.#hocuspocus.documents.get(name) ?? getYDoc(name);
  }

  text(name: string): string {
    return this.document(name).getText().toString();
  }

  /** A socket has the login that the browser had when it was opened, like a cookie. */
  factory(Socket: typeof WebSocket, onProvider: (provider) => void): DocumentsFactory {
    return ({ user, signal }) => {
      if (!this.#kind.startsWith('hocuspocus')) {
        const options = { params: { user }, disableBc: true, WebSocketPolyfill: Socket };
        return (name, doc) => {
          const provider = new WebsocketProvider('ws://server', name, doc, options);
          process.off('exit', provider._exitHandler);
          onProvider(provider);
          return provider;
        };
      }

      const url = `ws://server?user=${user}`;
      const socketOptions = { url, WebSocketPolyfill: Socket, jitter: false };
      const websocketProvider = new HocuspocusProviderWebsocket(socketOptions);
      signal.onabort = () => websocketProvider.destroy();
      const sessionAwareness = this.#kind === 'hocuspocus';
      return (name, document) => {
        const options = { websocketProvider, name, document, sessionAwareness };
        const provider = new HocuspocusProvider({ ...options, ...this.providerOptions });
        onProvider(provider);
        return provider;
      };
    };
  }

  close(): void {
    docs.clear();
    setPersistence(null);
  }

  #startHocuspocus(): Hocuspocus {
    return new Hocuspocus({
      quiet: true,
      flushDelay: false,
      onAuthenticate: async ({ documentName, requestParameters, connectionConfig }) => {
        const verdict = this.#judge(documentName, requestParameters);
        // Without a message, Hocuspocus logs nothing.
        if (verdict === 'deny') return Promise.reject({ reason: this.denialReason });
        if (verdict === 'outdated') return Promise.reject({ reason: verdict });
        connectionConfig.readOnly = verdict === 'read';
      },
      onLoadDocument: async ({ document, documentName }) => {
        const delayMs = this.loadMs();
        const stored = this.document(documentName);
        if (delayMs > 0) await sleep(delayMs);
        follow(stored, document);
        document.on('update', (update) => Y.applyUpdate(stored, update));
      },
      beforeUnloadDocument: async () => {
        if (this.storeMs > 0) await sleep(this.storeMs);
      },
    });
  }

  #judge(name: string, query: URLSearchParams) {
    this.attempts.push(name);
    if (Number(query.get('schema')) < this.minSchemaVersion) return 'outdated';
    return query.get('login') === query.get('user') ? this.verdicts.get(name) : 'deny';
  }
}

function load(state: Uint8Array): Y.Doc {
  const doc = new Y.Doc();
  Y.applyUpdate(doc, state);
  return doc;
}

/** Loads a stored document, and passes on the edits that a test makes to it. */
function follow(stored: Y.Doc, document: Y.Doc): void {
  const copy = (update: Uint8Array) => Y.applyUpdate(document, update);
  copy(Y.encodeStateAsUpdate(stored));
  stored.on('update', copy);
  document.on('destroy', () => stored.off('update', copy));
}

function isEdit(frame: Uint8Array, isAddressed: boolean): boolean {
  const decoder = decoding.createDecoder(frame);
  if (isAddressed) decoding.readVarString(decoder);
  return decoding.readVarUint(decoder) === 0 && decoding.readVarUint(decoder) !== 0;
}
