import * as decoding from 'lib0/decoding';
import * as encoding from 'lib0/encoding';
import { type Awareness, encodeAwarenessUpdate } from 'y-protocols/awareness';
import { messageYjsSyncStep1, messageYjsSyncStep2 } from 'y-protocols/sync';
import { messageAwareness, messageSync, WebsocketProvider } from 'y-websocket';
import type * as Y from 'yjs';
import { CLOSE } from '../gate-protocol.ts';
import type { ServerState } from '../message.ts';
import type { Stage } from '../retries.ts';
import { AckTracker } from './ack-tracker.ts';

/** A `WebSocket` class. */
export type WebSocketConstructor = new (url: string, protocols?: string[]) => object;

/** Where an uplink leads to. */
export interface UplinkOptions {
  readonly url: string;
  readonly room: string;
  readonly doc: Y.Doc;
  readonly awareness: Awareness;
  readonly WebSocket: WebSocketConstructor;
  /** Query parameters of the address. */
  readonly params: Readonly<Record<string, string>>;
}

/** Who is told what happens on an uplink. */
export interface UplinkListener<Marks> {
  /** `server` may have changed. */
  changed(): void;
  /** The server takes the connection. */
  connected(): void;
  /** The connection has ended. An uplink never reconnects. */
  closed(closing: { readonly code: number; readonly reason: string }): void;
  /** Called when the socket has closed; with `null` when this node has closed it. */
  socketClosed(event: CloseEvent | null): void;
  socketFailed(event: Event): void;
  /** Marks of the document as it is now: `confirmed()` gets them once the server holds all of it. */
  marks(): Marks;
  confirmed(marks: Marks): void;
  /** What the server sent is malformed, and was ignored. */
  malformed(cause: unknown): void;
}

/**
 * One connection attempt of a leader to a y-websocket server. It is y-websocket's own provider, set right
 * where that thinks of one user only: see docs/adr/0006.
 */
export class Uplink<Marks> {
  readonly #provider: WebsocketProvider;
  readonly #awareness: Awareness;
  readonly #doc: Y.Doc;
  readonly #listener: UplinkListener<Marks>;
  #custody: AckTracker<Marks> | null = null;
  /** Only a sync message shows that the server accepts the connection: a gate refuses a socket after it opens. */
  #stage: Stage = 'handshake';
  /** y-websocket closed a silent socket, for which it emits no `closed` event. */
  #isTimedOut = false;
  #isClosed = false;

  constructor(options: UplinkOptions, listener: UplinkListener<Marks>) {
    const { url, room, doc, awareness, params } = options;
    this.#awareness = awareness;
    this.#doc = doc;
    this.#listener = listener;
    this.#provider = new WebsocketProvider(url, room.replace(/[?#]/g, encodeURIComponent), doc, {
      connect: false,
      awareness,
      params: { ...params },
      // y-websocket takes changes of other tabs for changes of the server, and would not send them there.
      disableBc: true,
      // The seat reconnects, because it must await fresh params first.
      shouldReconnect: () => false,
      WebSocketPolyfill: options.WebSocket as typeof WebSocket,
    });
    this.#amend();
    this.#provider.on('status', ({ status }) => this.#statusChanged(status));
    this.#provider.on('sync', () => this.#changed());
    this.#provider.on('connection-close', (event) => {
      this.#isTimedOut = event === null;
      listener.socketClosed(event);
    });
    this.#provider.on('connection-error', (event) => listener.socketFailed(event));
    this.#provider.on('closed', (closing) => {
      if (!this.#isClosed) listener.closed(closing);
    });
  }

  /** @throws what the constructor of `WebSocket` throws. */
  open(): void {
    this.#provider.connect();
  }

  /** Origin of the transactions that apply what the server sends. */
  get origin(): object {
    return this.#provider;
  }

  get stage(): Stage {
    return this.#stage;
  }

  get server(): ServerState {
    const { wsconnected, shouldConnect, synced } = this.#provider;
    if (wsconnected && this.#stage === 'syncing') return { status: 'connected', isSynced: synced };
    return { status: shouldConnect ? 'connecting' : 'disconnected', isSynced: false };
  }

  /** There may be something that the server has not confirmed. */
  unconfirmed({ isInDocument }: { readonly isInDocument: boolean }): void {
    if (isInDocument) this.#custody?.changed();
    else this.#custody?.recount();
  }

  /** Tells the server that these clients are gone. */
  forget(clients: readonly number[]): void {
    if (clients.length === 0) return;
    const update = encodeAwarenessUpdate(this.#awareness, [...clients], new Map());
    this.#send((encoder) => {
      encoding.writeVarUint(encoder, messageAwareness);
      encoding.writeVarUint8Array(encoder, update);
    });
  }

  /**
   * Closes the connection at once, and for good. `isLeaving`: the user of this node leaves too. `isLast`: the
   * cluster has no other member.
   */
  close({ isLeaving, isLast }: { readonly isLeaving: boolean; readonly isLast: boolean }): void {
    // When a connection ends, the server forgets only the clients that it first heard of on that one.
    if (isLeaving) this.forget([this.#awareness.clientID]);
    this.#isClosed = true;
    this.#custody?.close();
    const { ws } = this.#provider;
    // Not by `disconnect()`, which sets a timer to come back by, and takes states away.
    this.#provider.ws = null;
    if (ws !== null) {
      ws.onopen = ws.onmessage = ws.onclose = null;
      ws.onerror = () => undefined;
      // The application may connect again when it hears of this, so it is told after this node has ended all.
      if (ws.readyState <= OPEN) queueMicrotask(() => this.#listener.socketClosed(null));
      if (isLast && ws.readyState === OPEN) ws.close(CLOSE.last, 'last');
      else ws.close();
    }
    this.#provider.awareness = this.#awareness;
    this.#provider.destroy();
  }

  /** Sets right what y-websocket does for one user alone. */
  #amend(): void {
    const provider = this.#provider;
    // When a connection ends, y-websocket removes all states but its own user's, also those of living tabs.
    provider.on('connection-close', () => {
      provider.awareness = NOBODY;
    });
    // The original tells the server that the user is gone, and throws when the client id has changed.
    provider.disconnectBc = () => undefined;
    const [sync] = provider.messageHandlers;
    if (!sync) throw new Error('y-websocket has another shape than the one that was tested');
    provider.messageHandlers[messageSync] = (encoder, decoder, ...more) => {
      this.#hear(decoding.clone(decoder));
      sync(encoder, decoder, ...more);
    };
  }

  #statusChanged(status: ServerState['status']): void {
    const provider = this.#provider;
    provider.awareness = this.#awareness;
    this.#custody?.close();
    this.#custody = null;
    if (this.#isClosed) return;
    if (this.#isTimedOut) return this.#listener.closed({ code: ABNORMAL_CLOSURE, reason: '' });
    if (status === 'connecting') this.#guard();
    if (status === 'connected') {
      this.#stage = 'open';
      const { marks, confirmed } = this.#listener;
      const ask = (stateVector: Uint8Array): void => this.#ask(stateVector);
      this.#custody = new AckTracker({ doc: this.#doc, ask, marks, confirmed });
    }
    this.#changed();
  }

  /** What a server sends must not throw into the platform: Node would end the process. */
  #guard(): void {
    const { ws } = this.#provider;
    if (ws === null) return;
    const { onopen, onmessage } = ws;
    ws.onopen = (event) => this.#try(() => onopen?.call(ws, event));
    ws.onmessage = (event) => {
      const before = this.#stage;
      this.#try(() => onmessage?.call(ws, event));
      if (this.#stage === before || this.#isClosed || ws !== this.#provider.ws) return;
      this.#listener.connected();
      this.#changed();
    };
  }

  #try(handle: () => void): void {
    try {
      handle();
    } catch (cause) {
      this.#listener.malformed(cause);
    }
  }

  #hear(decoder: decoding.Decoder): void {
    const type = decoding.readVarUint(decoder);
    const payload = decoding.readVarUint8Array(decoder);
    this.#stage = 'syncing';
    if (type === messageYjsSyncStep1) this.#custody?.heardStateVector(payload);
    if (type === messageYjsSyncStep2) this.#custody?.heardState(payload);
  }

  #ask(stateVector: Uint8Array): void {
    this.#send((encoder) => {
      encoding.writeVarUint(encoder, messageSync);
      encoding.writeVarUint(encoder, messageYjsSyncStep1);
      encoding.writeVarUint8Array(encoder, stateVector);
    });
  }

  #send(write: (encoder: encoding.Encoder) => void): void {
    const { ws } = this.#provider;
    if (ws?.readyState === OPEN) ws.send(encoding.encode(write) as Uint8Array<ArrayBuffer>);
  }

  #changed(): void {
    if (!this.#isClosed) this.#listener.changed();
  }
}

/** Has no states that could be taken away. */
const NOBODY = { getStates: () => new Map() } as unknown as Awareness;
/** `WebSocket.OPEN`; the class may be missing. */
const OPEN = 1;
const ABNORMAL_CLOSURE = 1006;
