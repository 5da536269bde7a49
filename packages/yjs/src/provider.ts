import { DoyenError, type DoyenNode } from '@doyen/core';
import { ObservableV2 } from 'lib0/observable';
import { Awareness } from 'y-protocols/awareness';
import type * as Y from 'yjs';
import type { ProviderFault } from './fault.ts';
import type { Status } from './message.ts';
import { checkOptions, formatValue, type ProviderOptions } from './options.ts';
import { RoomSession } from './room-session.ts';

/** Events of a {@link DoyenProvider}, by the names that y-websocket has for them. */
export interface ProviderEvents {
  status(event: { readonly status: Status }): void;
  sync(isSynced: boolean): void;
  synced(isSynced: boolean): void;
  /** `unsynced` has another value. */
  unsynced(count: number): void;
  /** The socket of this node to the server has closed; `null` when this node has closed it. */
  'connection-close'(event: CloseEvent | null, provider: DoyenProvider): void;
  /** The platform reports an error of this node's socket to the server. */
  'connection-error'(event: Event, provider: DoyenProvider): void;
  /** Something does not work; the provider goes on. */
  fault(fault: ProviderFault): void;
}

/**
 * Keeps a document equal to those of all members that open the same room, and to that of a
 * y-websocket server, to which only the leader is connected.
 *
 * @throws TypeError or RangeError that names a wrong option; TypeError when the node has the room
 * open already; DoyenError `unsupported` without a `WebSocket`, `left` when the node has left.
 */
export function doyenProvider(doc: Y.Doc, options: ProviderOptions): DoyenProvider {
  if (!isDoc(doc)) throw new TypeError(`doc must be a Y.Doc, got ${formatValue(doc)}`);
  checkOptions(options);
  const { node, room, url, WebSocket = globalThis.WebSocket } = options;
  if (url !== undefined && typeof WebSocket !== 'function') {
    throw new DoyenError('unsupported', 'there is no WebSocket here: give one as an option');
  }
  if (isOver(node)) throw new DoyenError('left', 'the node has left; nothing was opened');
  const rooms = openRooms.get(node) ?? new Set();
  if (rooms.has(room)) {
    throw new TypeError(`room: ${room} is open on this node already; destroy its provider first`);
  }
  openRooms.set(node, rooms.add(room));
  return new DoyenProvider(doc, options);
}

/** A document's connection to its room, as `doyenProvider()` gives it. */
export class DoyenProvider extends ObservableV2<{
  [Name in keyof ProviderEvents]: ProviderEvents[Name];
}> {
  readonly doc: Y.Doc;
  readonly awareness: Awareness;
  readonly node: DoyenNode;
  /** Name of the document. */
  readonly room: string;
  readonly #options: ProviderOptions;
  readonly #controller = new AbortController();
  readonly #participation: RoomSession;
  readonly #waiters = new Set<(error?: { readonly reason: unknown }) => void>();
  #shown = { status: 'connecting' as Status, isSynced: false, unsynced: 0 };
  #isDestroyed = false;

  /** @internal Use `doyenProvider()`. */
  constructor(doc: Y.Doc, options: ProviderOptions) {
    super();
    const { node, room } = options;
    this.doc = doc;
    this.node = node;
    this.room = room;
    this.#options = options;
    this.awareness = options.awareness ?? new Awareness(doc);
    this.#participation = new RoomSession({
      options,
      doc,
      awareness: this.awareness,
      origin: this,
      changed: () => this.#refresh(),
      socketClosed: (event) => this.#tell('connection-close', [event, this]),
      socketFailed: (event) => this.#tell('connection-error', [event, this]),
      fault: (fault) => this.#tell('fault', [fault]),
    });
    doc.on('destroy', this.#destroy);
    const changed = (): void => (isOver(node) ? this.destroy() : this.#refresh());
    node.addEventListener('statechange', changed, { signal: this.#controller.signal });
    if (options.connect ?? true) this.#participation.connect();
    this.#refresh();
  }

  /** Has this node take part in the room again. Idempotent; does nothing after `destroy()`. */
  connect(): void {
    if (this.#isDestroyed) return;
    this.#participation.connect();
    this.#refresh();
  }

  /**
   * Stops every exchange of this document with the server and the members, who go on without it. If this
   * node leads, it hands the lead to one of them. Changes that are made here meanwhile count as
   * `unsynced`, and reach everybody after `connect()`. Idempotent.
   */
  disconnect(): void {
    this.#participation.disconnect();
    this.#refresh();
  }

  /** Whether `connect()` was called last, rather than `disconnect()` or `destroy()`. */
  get shouldConnect(): boolean {
    return this.#participation.isConnected;
  }

  /**
   * State of the leader's connection to the server, or of this node when there is no server;
   * `disconnected` after `disconnect()`.
   */
  get status(): Status {
    if (this.#isDestroyed || isOver(this.node)) return 'disconnected';
    return this.#participation.status;
  }

  /** Whether the leader is connected to the server, and this document to the leader. */
  get wsconnected(): boolean {
    return this.#options.url !== undefined && this.status === 'connected';
  }

  /** Whether the leader is still connecting to the server, or this document to the leader. */
  get wsconnecting(): boolean {
    return this.#options.url !== undefined && this.status === 'connecting';
  }

  /**
   * Whether this document has had everything: of the server, over the leader; without a server, of
   * the members.
   */
  get synced(): boolean {
    return !this.#isDestroyed && !isOver(this.node) && this.#participation.isSynced;
  }

  /**
   * How many changes that were made here the server has not confirmed: 0 only after its answer, and
   * always without a server. A change is one transaction; what the document held at the beginning
   * counts as one.
   */
  get unsynced(): number {
    return this.#participation.unsynced;
  }

  /**
   * Resolves as soon as `synced` is true and `unsynced` 0.
   * @throws the reason of `signal` when that aborts; DoyenError `left` when the provider is
   * destroyed or its node has left.
   */
  async whenSynced({ signal }: { readonly signal?: AbortSignal } = {}): Promise<void> {
    signal?.throwIfAborted();
    if (this.#isDestroyed) throw destroyed();
    while (!this.synced || this.unsynced > 0) await this.#turn(signal);
  }

  /**
   * Closes the room, and the connection if this node holds it; others see this user go at once, and
   * one of them is given the lead if this node has it. The document stays as it is. Idempotent. Called
   * by itself when the document is destroyed or the node leaves.
   */
  override destroy(): void {
    if (this.#isDestroyed) return;
    this.#isDestroyed = true;
    this.#participation.close(() => openRooms.get(this.node)?.has(this.room) ?? false);
    this.#controller.abort();
    this.doc.off('destroy', this.#destroy);
    if (!this.#options.awareness) this.awareness.destroy();
    openRooms.get(this.node)?.delete(this.room);
    for (const done of [...this.#waiters]) done({ reason: destroyed() });
    this.#refresh();
    super.destroy();
  }

  /** Resolves at the next change of what is shown; rejects at the end, and when `signal` aborts. */
  #turn(signal?: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      const done = (error?: { readonly reason: unknown }): void => {
        this.#waiters.delete(done);
        signal?.removeEventListener('abort', abort);
        if (error) reject(error.reason);
        else resolve();
      };
      const abort = (): void => done({ reason: signal?.reason });
      this.#waiters.add(done);
      signal?.addEventListener('abort', abort);
    });
  }

  readonly #destroy = (): void => this.destroy();

  /** Tells what has changed since it was last told. */
  #refresh(): void {
    const before = this.#shown;
    const { status, synced: isSynced, unsynced } = this;
    this.#shown = { status, isSynced, unsynced };
    if (status !== before.status) this.#tell('status', [{ status }]);
    if (isSynced !== before.isSynced) {
      this.#tell('synced', [isSynced]);
      this.#tell('sync', [isSynced]);
    }
    if (unsynced !== before.unsynced) this.#tell('unsynced', [unsynced]);
    for (const done of [...this.#waiters]) done();
  }

  /** When a listener throws, the platform reports the error, and the provider goes on. */
  #tell<Name extends keyof ProviderEvents & string>(
    name: Name,
    values: Parameters<ProviderEvents[Name]>,
  ): void {
    try {
      this.emit(name, values);
    } catch (error) {
      queueMicrotask(() => {
        throw error;
      });
    }
  }
}

/** Does not go by the class, since an application may contain two copies of Yjs by mistake. */
function isDoc(doc: Partial<Y.Doc> | null | undefined): boolean {
  return typeof doc?.getText === 'function' && typeof doc.transact === 'function';
}

function isOver({ state }: DoyenNode): boolean {
  return state === 'left' || state === 'failed';
}

function destroyed(): DoyenError {
  return new DoyenError('left', 'the provider was destroyed, or its node has left');
}

/** A room is open once on a node: two would be one member to the others, with one connection. */
const openRooms = new WeakMap<DoyenNode, Set<string>>();
