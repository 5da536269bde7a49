// The real servers and providers, on a simulated network.
import { HocuspocusProvider, HocuspocusProviderWebsocket } from '@hocuspocus/provider';
import { Hocuspocus } from '@hocuspocus/server';
import { docs, getYDoc, setupWSConnection } from '@y/websocket-server/utils';
import { WebsocketProvider } from 'y-websocket';
import * as Y from 'yjs';
import type { DocumentsFactory } from '../../src/index.ts';
import { type ServerEnd, serveHocuspocus } from '../socket/network.ts';

/** `hocuspocus-plain` has no `sessionAwareness`, and `silent` is a y-websocket without echoes. */
export const KINDS = ['y-websocket', 'hocuspocus', 'hocuspocus-plain', 'silent'] as const;
export type Kind = (typeof KINDS)[number];

export class SimulatedServer {
  readonly verdicts = new Map<string, 'read' | 'deny'>();
  /** The documents that clients have asked for, in order. */
  readonly attempts: string[] = [];
  /** Every frame that has arrived, as text, with the login that its socket was opened with. */
  readonly frames: { login: string; text: string }[] = [];
  /** More options for each `HocuspocusProvider`. */
  providerOptions = {};
  readonly #kind: Kind;
  readonly #hocuspocus: Hocuspocus;
  readonly #documents = new Map<string, Y.Doc>();

  constructor(kind: Kind) {
    this.#kind = kind;
    this.#hocuspocus = new Hocuspocus({
      quiet: true,
      flushDelay: false,
      onAuthenticate: async ({ documentName, requestParameters, connectionConfig }) => {
        const verdict = this.#judge(documentName, requestParameters);
        // Without a message, Hocuspocus logs nothing.
        if (verdict === 'deny') return Promise.reject({ reason: 'denied' });
        connectionConfig.readOnly = verdict === 'read';
      },
      onLoadDocument: async ({ document, documentName }) => {
        const stored = this.document(documentName);
        const copy = (update: Uint8Array) => Y.applyUpdate(document, update);
        copy(Y.encodeStateAsUpdate(stored));
        stored.on('update', copy);
        document.on('update', (update) => Y.applyUpdate(stored, update));
        document.on('destroy', () => stored.off('update', copy));
      },
    });
  }

  serve(end: ServerEnd): void {
    const url = new URL(end.url);
    const login = url.searchParams.get('login') ?? '';
    end.on('message', (data) => this.frames.push({ login, text: Buffer.from(data).toString() }));
    if (this.#kind.startsWith('hocuspocus')) {
      serveHocuspocus(this.#hocuspocus, end);
      return;
    }

    const verdict = this.#judge(url.pathname.slice(1), url.searchParams);
    if (verdict === 'deny') {
      end.close(4403);
      return;
    }

    const [emit, send] = [end.emit.bind(end), end.send.bind(end)];
    let isHandling = false;
    end.send = (data) => {
      const isEcho = isHandling && data[0] === 0 && data[1] === 2;
      if (!isEcho || this.#kind !== 'silent') send(data);
    };
    end.emit = (type, ...values) => {
      const [kind, step] = type === 'message' ? values[0] : [];
      if (verdict === 'read' && kind === 0 && step !== 0) return true;
      isHandling = true;
      emit(type, ...values);
      isHandling = false;
      return true;
    };
    setupWSConnection(end as never, { url: url.pathname } as never);
  }

  /** Closes each document, as Hocuspocus does before it shuts down. */
  closeDocuments(): void {
    this.#hocuspocus.closeConnections();
  }

  document(name: string): Y.Doc {
    if (!this.#kind.startsWith('hocuspocus')) return getYDoc(name) as unknown as Y.Doc;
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
  }

  #judge(name: string, query: URLSearchParams) {
    this.attempts.push(name);
    return query.get('login') === query.get('user') ? this.verdicts.get(name) : 'deny';
  }
}
