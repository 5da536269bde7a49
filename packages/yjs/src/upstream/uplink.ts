import * as decoding from 'lib0/decoding';
import * as encoding from 'lib0/encoding';
import { readAuthMessage } from 'y-protocols/auth';
import { type Awareness, applyAwarenessUpdate, removeAwarenessStates } from 'y-protocols/awareness';
import { messageYjsSyncStep1, messageYjsSyncStep2 } from 'y-protocols/sync';
import { messageAuth, messageAwareness, messageSync, WebsocketProvider } from 'y-websocket';
import type * as Y from 'yjs';
import { CLOSE } from '../common/gate-protocol.ts';
import type { WebSocketConstructor } from '../common/options.ts';
import type { ServerState } from '../common/status.ts';
import { AwarenessAliases, type ClusterClients } from './awareness-aliases.ts';
import { ConfirmationTracker } from './confirmation-tracker.ts';
import type { Stage } from './retries.ts';

export interface UplinkOptions {
  readonly url: string;
  readonly room: string;
  readonly doc: Y.Doc;
  readonly awareness: Awareness;
  readonly WebSocket: WebSocketConstructor;
  readonly params: Readonly<Record<string, string>>;
}

export interface UplinkListener<ChangeCounts> extends ClusterClients {
  /** `server` may have changed. */
  changed(): void;
  /** The server has sent its document and awareness states, so members' states can be uploaded from now on. */
  synced(): void;
  /** The connection has ended. An uplink never reconnects. */
  closed(closing: { readonly code: number; readonly reason: string }): void;
  /** The socket closed. `event` is `null` if this node closed it (Y11). */
  socketClosed(event: CloseEvent | null): void;
  socketFailed(event: Event): void;
  /** Captures the current change counts, to pass to `confirmed()` once the server has them. */
  changeCounts(): ChangeCounts;
  confirmed(changeCounts: ChangeCounts): void;
  /** A malformed message from the server was ignored. */
  malformed(cause: unknown): void;
}

/**
 * One connection attempt to a y-websocket server. Wraps y-websocket's provider and patches the
 * places where it assumes one user per connection (ADR 0006). Its sync handshake uploads any edits
 * that the server missed.
 */
export class Uplink<ChangeCounts> {
  readonly #provider: WebsocketProvider;
  readonly #awareness: Awareness;
  readonly #aliases: AwarenessAliases;
  readonly #doc: Y.Doc;
  readonly #listener: UplinkListener<ChangeCounts>;
  #confirmations: ConfirmationTracker<ChangeCounts> | null = null;
  /** Only a sync message shows that the server accepts the connection: a gate refuses a socket after it opens. */
  #stage: Stage = 'handshake';
  /** y-websocket closed a silent socket, for which it emits no `closed` event. */
  #isTimedOut = false;
  #isClosed = false;

  constructor(options: UplinkOptions, listener: UplinkListener<ChangeCounts>) {
    const { url, room, doc, awareness, params } = options;
    this.#awareness = awareness;
    this.#aliases = new AwarenessAliases(awareness, listener);
    this.#doc = doc;
    this.#listener = listener;
    this.#provider = new WebsocketProvider(url, room.replace(/[?#]/g, encodeURIComponent), doc, {
      connect: false,
      awareness: INERT_AWARENESS,
      params: { ...params },
      // y-websocket treats updates from other tabs as coming from the server and would not upload
      // them.
      disableBc: true,
      // LeaderConnection reconnects instead, because it must await fresh params first.
      shouldReconnect: () => false,
      WebSocketPolyfill: options.WebSocket as typeof WebSocket,
    });
    this.#patchProvider();
    this.#provider.on('status', ({ status }) => this.#statusChanged(status));
    this.#provider.on('sync', () => this.#changed());
    this.#provider.on('connection-close', (event) => {
      this.#isTimedOut = event === null;
      listener.socketClosed(event);
    });
    this.#provider.on('connection-error', (event) => this.#onError(event));
    this.#provider.on('closed', (closing) => {
      if (!this.#isClosed) listener.closed(closing);
    });
  }

  /** @throws Any error from the `WebSocket` constructor. */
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

  /** Notes that the document, or only its change counts, may need the server's confirmation. */
  unconfirmed({ isInDocument }: { readonly isInDocument: boolean }): void {
    if (isInDocument) this.#confirmations?.changed();
    else this.#confirmations?.recount();
  }

  /** Sends these members' awareness states to the server. */
  upload(clients: readonly number[]): void {
    this.#sendAwareness(clients, this.#awareness.getStates());
  }

  /** Removes the states of outside clients that the server does not have. */
  removeUnlisted(): void {
    const unlisted = [...this.#awareness.getStates().keys()].filter(
      (client) => !this.#aliases.isListed(client) && !this.#listener.isMember(client),
    );
    // This runs the application's listeners inside the socket's callback.
    this.#try(() => removeAwarenessStates(this.#awareness, unlisted, this.origin));
  }

  /** Tells the server that these clients are gone. */
  forget(clients: readonly number[]): void {
    this.#sendAwareness(clients, new Map());
  }

  /**
   * Closes the connection immediately and permanently. `isLeaving` means that the local user is
   * leaving too, and `isLast` that the cluster has no other member.
   */
  close({ isLeaving, isLast }: { readonly isLeaving: boolean; readonly isLast: boolean }): void {
    // The server may know the client ID from an earlier provider of the same document, and would then keep its state.
    if (isLeaving) this.forget([this.#awareness.clientID]);
    this.#isClosed = true;
    this.#confirmations?.close();
    const { ws } = this.#provider;
    // Avoid `disconnect()`, which starts a reconnect timer and removes awareness states.
    this.#provider.ws = null;
    if (ws !== null) {
      ws.onopen = ws.onmessage = ws.onclose = null;
      ws.onerror = () => undefined;
      // Notify after teardown, because the listener may reconnect.
      if (ws.readyState <= OPEN) queueMicrotask(() => this.#listener.socketClosed(null));
      if (isLast && ws.readyState === OPEN) ws.close(CLOSE.last, 'last');
      else ws.close();
    }
    this.#provider.destroy();
  }

  /** Overrides y-websocket's single-user assumptions. */
  #patchProvider(): void {
    const provider = this.#provider;
    provider.messageHandlers[messageAwareness] = (_encoder, decoder) => {
      const update = this.#aliases.fromServer(decoding.readVarUint8Array(decoder));
      applyAwarenessUpdate(this.#awareness, update, this.origin);
    };
    // The original tells the server that the user is gone, and throws when the client id has changed.
    provider.disconnectBc = () => undefined;
    // The original only logs a denial, along with the URL and the credentials in it (Y16).
    provider.messageHandlers[messageAuth] = (_encoder, decoder) =>
      readAuthMessage(decoder, this.#doc, (_doc, reason) =>
        this.#listener.closed({ code: CLOSE.unauthorized, reason }),
      );
    const [sync] = provider.messageHandlers;
    if (!sync)
      throw new Error(
        'y-websocket has no sync handler. Install the version that @doyen/yjs depends on.',
      );
    provider.messageHandlers[messageSync] = (encoder, decoder, ...more) => {
      this.#onSyncMessage(decoding.clone(decoder));
      sync(encoder, decoder, ...more);
    };
  }

  #statusChanged(status: ServerState['status']): void {
    this.#confirmations?.close();
    this.#confirmations = null;
    if (this.#isClosed) return;
    if (this.#isTimedOut) return this.#listener.closed({ code: ABNORMAL_CLOSURE, reason: '' });
    if (status === 'connecting') this.#guard();
    if (status === 'connected') {
      this.#stage = 'open';
      const { changeCounts, confirmed } = this.#listener;
      const ask = (stateVector: Uint8Array): void => this.#ask(stateVector);
      this.#confirmations = new ConfirmationTracker({
        doc: this.#doc,
        ask,
        changeCounts,
        confirmed,
      });
    }
    this.#changed();
  }

  #onError(event: Event): void {
    this.#listener.socketFailed(event);
    const { ws } = this.#provider;
    if (ws === null || ws.readyState >= OPEN) return;
    // Node 22 leaves a refused socket connecting and fires no `close`, so the attempt would never end.
    const fields = { code: ABNORMAL_CLOSURE, reason: '', wasClean: false };
    ws.onclose?.(Object.assign(new Event('close'), fields));
  }

  /** Catches errors caused by server messages, which would otherwise crash a Node process. */
  #guard(): void {
    const { ws } = this.#provider;
    if (ws === null) return;
    const { onopen, onmessage } = ws;
    ws.onopen = (event) => this.#try(() => onopen?.call(ws, event));
    ws.onmessage = (event) => {
      const before = { stage: this.#stage, synced: this.#provider.synced };
      this.#try(() => onmessage?.call(ws, event));
      if (this.#isClosed || ws !== this.#provider.ws) return;
      if (this.#stage !== before.stage) this.#changed();
      if (this.#provider.synced && !before.synced) this.#listener.synced();
    };
  }

  #try(handle: () => void): void {
    try {
      handle();
    } catch (cause) {
      this.#listener.malformed(cause);
    }
  }

  #onSyncMessage(decoder: decoding.Decoder): void {
    const type = decoding.readVarUint(decoder);
    const payload = decoding.readVarUint8Array(decoder);
    this.#stage = 'syncing';
    if (type === messageYjsSyncStep1) this.#confirmations?.onSyncStep1(payload);
    if (type === messageYjsSyncStep2) this.#confirmations?.onSyncStep2(payload);
  }

  #ask(stateVector: Uint8Array): void {
    this.#send((encoder) => {
      encoding.writeVarUint(encoder, messageSync);
      encoding.writeVarUint(encoder, messageYjsSyncStep1);
      encoding.writeVarUint8Array(encoder, stateVector);
    });
  }

  #sendAwareness(clients: readonly number[], states: ReadonlyMap<number, unknown>): void {
    // Before the sync, the server may still list IDs that these states must replace.
    if (clients.length === 0 || !this.#provider.synced) return;
    this.#send((encoder) => {
      encoding.writeVarUint(encoder, messageAwareness);
      encoding.writeVarUint8Array(encoder, this.#aliases.toServer(clients, states));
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

/**
 * Keeps y-websocket away from the real awareness. It would send states without aliases, and on close it would
 * remove those of tabs that are still open.
 */
const INERT_AWARENESS = {
  states: new Map(),
  getStates: () => new Map(),
  getLocalState: () => null,
  on: () => undefined,
  off: () => undefined,
} as unknown as Awareness;
/** `WebSocket.OPEN`, inlined because Node 20 has no global `WebSocket`. */
const OPEN = 1;
const ABNORMAL_CLOSURE = 1006;
