import { DoyenError, type DoyenNode } from '@doyen/core';
import {
  checkRequired,
  checkValue,
  FaultWarnings,
  hasMethods,
  type Rule,
} from '@doyen/core/internal';
import { ObservableV2 } from 'lib0/observable';
import { Awareness } from 'y-protocols/awareness';
import type * as Y from 'yjs';
import type { ProviderFault } from './common/fault.ts';
import { checkUser, PROVIDER_RULES, type ProviderOptions } from './common/options.ts';
import type { Status } from './common/status.ts';
import { GivenNode } from './membership/given-node.ts';
import { hasEnded, type Membership, type MembershipListener } from './membership/membership.ts';
import { OwnNode } from './membership/own-node.ts';
import { RoomSession } from './room-session.ts';
import { type Endpoint, yWebsocketEndpoint } from './upstream/endpoint.ts';

/** Events emitted by {@link DoyenProvider}. The names match y-websocket's where it has them. */
export interface ProviderEvents {
  status(event: { readonly status: Status }): void;
  sync(isSynced: boolean): void;
  synced(isSynced: boolean): void;
  /** The `unsynced` count changed. */
  unsynced(count: number): void;
  /** This node's server socket closed. `event` is `null` if this node closed it. */
  'connection-close'(event: CloseEvent | null, provider: DoyenProvider): void;
  /** This node's server socket reported an error. */
  'connection-error'(event: Event, provider: DoyenProvider): void;
  /**
   * A nonfatal problem occurred. Every member emits `refused`, `connect-failed` and `sync-failed`.
   * Without a listener, faults are logged with `console.warn`.
   */
  fault(fault: ProviderFault): void;
}

/**
 * Syncs a Yjs document with a y-websocket server, in place of `new WebsocketProvider(url, room, doc)`.
 * The tabs that have the document open elect a leader, and only that tab connects.
 *
 * @param doc - The document to sync.
 * @param options - The server and the room name. Pass `node` to share the connection across devices.
 * @returns The provider, which is usable immediately. It is connecting unless `connect` is `false`.
 * @throws TypeError or RangeError if an argument is invalid, if `params` comes without `user` or
 * `node`, or if another provider with the same `node` is connected to the room.
 * @throws {@link DoyenError} `unsupported` if `node` is omitted outside a browser or there is no
 * `WebSocket` class, or `left` if `node` has left.
 * @example
 * const provider = doyenProvider(doc, { url: 'wss://sync.example', room: 'notes' });
 * await provider.whenSynced();
 */
export function doyenProvider(doc: Y.Doc, options: ProviderOptions): DoyenProvider {
  const caller = 'doyenProvider()';
  checkRequired(PROVIDER_RULES, options, ['room'], caller);
  checkUser(options, 'params', caller);
  const endpoint = options.url === undefined ? null : yWebsocketEndpoint(options.url, options);
  return openProvider(doc, options, { endpoint, caller });
}

/** @internal Creates a provider from options that are valid. `caller` is named in errors. */
export function openProvider(
  doc: Y.Doc,
  options: ProviderOptions,
  { endpoint, caller }: { readonly endpoint: Endpoint | null; readonly caller: string },
): DoyenProvider {
  checkValue('doc', doc, DOC, caller);
  const { node, room, WebSocket = globalThis.WebSocket } = options;
  if (node) GivenNode.check(node, room, caller);
  else OwnNode.check(caller);
  if (endpoint && typeof WebSocket !== 'function') {
    throw new DoyenError(
      'unsupported',
      `${caller}: this runtime has no WebSocket. Pass a class as the WebSocket option.`,
    );
  }
  return new DoyenProvider(doc, options, endpoint);
}

/** A document's connection to its room. Create one with {@link doyenProvider} or `hocuspocusProvider()`. */
export class DoyenProvider extends ObservableV2<{
  [Name in keyof ProviderEvents]: ProviderEvents[Name];
}> {
  readonly doc: Y.Doc;
  readonly awareness: Awareness;
  /** Name of the document. */
  readonly room: string;
  readonly #options: ProviderOptions;
  readonly #session: RoomSession;
  readonly #membership: Membership;
  readonly #warnings = new FaultWarnings();
  readonly #waiters = new Set<(error?: { readonly reason: unknown }) => void>();
  /** The value that each event last reported. */
  readonly #emitted = { status: 'connecting' as Status, synced: false, sync: false, unsynced: 0 };
  #isDestroyed = false;

  /** @internal Use `doyenProvider()`. */
  constructor(doc: Y.Doc, options: ProviderOptions, endpoint: Endpoint | null) {
    super();
    const { node, room } = options;
    this.doc = doc;
    this.room = room;
    this.#options = options;
    this.awareness = options.awareness ?? new Awareness(doc);
    const listener: MembershipListener = {
      changed: () => this.#refresh(),
      ended: this.#destroy,
      fault: (fault) => this.#report(fault),
    };
    this.#session = new RoomSession({
      options,
      endpoint,
      doc,
      awareness: this.awareness,
      origin: this,
      changed: listener.changed,
      socketClosed: (event) => this.#emitSafely('connection-close', [event, this]),
      socketFailed: (event) => this.#emitSafely('connection-error', [event, this]),
      fault: listener.fault,
    });
    this.#membership = node
      ? new GivenNode(node, room, this.#session, listener)
      : new OwnNode(options, this.#session, listener);
    doc.on('destroy', this.#destroy);
    if (options.connect ?? true) this.#membership.connect();
    this.#refresh();
  }

  /** @internal Without a tag, Vue would wrap this in a proxy, which cannot reach private fields. */
  get [Symbol.toStringTag](): string {
    return 'DoyenProvider';
  }

  /**
   * The `node` option, or else the provider's own node. That one is `null` until the provider has
   * joined the other tabs and after `disconnect()`, and each `connect()` creates another.
   */
  get node(): DoyenNode | null {
    return this.#membership.node;
  }

  /**
   * Resumes syncing. Does nothing if already connected or destroyed.
   *
   * @throws TypeError if another provider with the same `node` is connected to the room.
   */
  connect(): void {
    if (this.#isDestroyed || this.shouldConnect) return;
    this.#membership.connect();
    this.#refresh();
  }

  /**
   * Stops syncing with the server and with other members. A leader hands leadership over to a
   * connected member. Edits made while disconnected count as `unsynced` and are sent after
   * `connect()`. Until then, the provider has no node of its own, and another provider with the same
   * `node` can use the room. Idempotent.
   */
  disconnect(): void {
    this.#membership.disconnect();
    this.#refresh();
  }

  /**
   * Makes the leader retry its server connection now, with fresh credentials. Call it on any member
   * after the user has logged in. A leader that the server may have refused also hands leadership to this
   * member if it can, in case only this member has the new credentials.
   *
   * Does nothing while the connection works, without a server, or after `disconnect()`.
   */
  reconnect(): void {
    if (this.shouldConnect) this.#session.reconnect();
  }

  /**
   * The latest `refused`, `connect-failed`, `sync-failed` or `upload-failed` fault of the current leader,
   * or `null` once it is connected. An `upload-failed` stays until the server has confirmed the document.
   */
  get connectionFault(): ProviderFault | null {
    return this.#session.leaderServer?.failure?.fault ?? null;
  }

  /**
   * Whether Hocuspocus accepted the connection as read-only, so that edits stay `unsynced`. Always
   * `false` unless `status` is `connected`, and with y-websocket, which does not say.
   */
  get isReadOnly(): boolean {
    return this.#session.leaderServer?.isReadOnly ?? false;
  }

  /** Whether `connect()` was called last, rather than `disconnect()` or `destroy()`. */
  get shouldConnect(): boolean {
    return this.#membership.shouldConnect;
  }

  /**
   * The status of the leader's server connection, or of this node if there is no server. Always
   * `disconnected` after `disconnect()`.
   */
  get status(): Status {
    if (!this.shouldConnect || this.#hasEnded) return 'disconnected';
    return this.#session.status;
  }

  /** Whether the leader is connected to the server, and this document to the leader. */
  get wsconnected(): boolean {
    return this.#options.url !== undefined && this.status === 'connected';
  }

  /** Whether the leader is still connecting to the server, or this document to the leader. */
  get wsconnecting(): boolean {
    return this.#options.url !== undefined && this.status === 'connecting';
  }

  /** Whether the document has caught up with the server, or with the members if there is none. */
  get synced(): boolean {
    return !this.#hasEnded && this.#session.isSynced;
  }

  /**
   * The number of local transactions that the server has not confirmed. The document's initial
   * content counts as one. Always 0 without a server.
   */
  get unsynced(): number {
    return this.#session.unsynced;
  }

  /**
   * Waits until `synced` is true and `unsynced` is 0.
   *
   * @throws The abort reason if `signal` aborts.
   * @throws {@link DoyenError} `left` if the provider is destroyed or its node leaves.
   */
  async whenSynced({ signal }: { readonly signal?: AbortSignal } = {}): Promise<void> {
    signal?.throwIfAborted();
    if (this.#isDestroyed) throw destroyed();
    while (!this.synced || this.unsynced > 0) await this.#nextRefresh(signal);
  }

  /**
   * Closes the room and removes this user's awareness state from other members. A leader also
   * closes the server connection and hands leadership over. The document is left intact.
   *
   * Idempotent. Runs automatically when the document is destroyed or the node leaves.
   */
  override destroy(): void {
    if (this.#isDestroyed) return;
    this.#isDestroyed = true;
    this.#membership.close();
    this.#session.close();
    this.doc.off('destroy', this.#destroy);
    for (const done of [...this.#waiters]) done({ reason: destroyed() });
    this.#refresh();
    super.destroy();
    // Last, because it runs the application's listeners, which may throw.
    if (!this.#options.awareness) this.awareness.destroy();
  }

  /** The node can end before its `statechange` event has destroyed the provider. */
  get #hasEnded(): boolean {
    return this.#isDestroyed || (this.node !== null && hasEnded(this.node));
  }

  /** Resolves on the next refresh. Rejects on `destroy()` or when `signal` aborts. */
  #nextRefresh(signal?: AbortSignal): Promise<void> {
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

  /** Emits an event for each public property that has changed. A listener can change them again. */
  #refresh(): void {
    const emitted = this.#emitted;
    if (this.status !== emitted.status) {
      emitted.status = this.status;
      this.#emitSafely('status', [{ status: emitted.status }]);
    }
    for (const name of ['synced', 'sync'] as const) {
      if (this.synced === emitted[name]) continue;
      emitted[name] = this.synced;
      this.#emitSafely(name, [emitted[name]]);
    }
    if (this.unsynced !== emitted.unsynced) {
      emitted.unsynced = this.unsynced;
      this.#emitSafely('unsynced', [emitted.unsynced]);
    }
    for (const done of [...this.#waiters]) done();
  }

  /** Editor bindings never listen for faults, so a document would otherwise stop syncing silently (Y21). */
  #report(fault: ProviderFault): void {
    if (this._observers.has('fault')) return this.#emitSafely('fault', [fault]);
    if (!this.#warnings.admit(fault, performance.now())) return;
    const { code, message, cause } = fault;
    const text = `[doyen] ${code} in document "${this.room}": ${message}\nListen for the provider's "fault" event to handle this.`;
    // A refusal's cause was thrown by `params()` or `token()`, and may quote a credential (Y16).
    const details = cause === undefined || code === 'refused' ? [] : [cause];
    // The text may come from the server, so it must not act as a format string.
    console.warn('%s', text, ...details);
  }

  /** Rethrows listener errors asynchronously, so they cannot interrupt the provider. */
  #emitSafely<Name extends keyof ProviderEvents & string>(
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

/** Avoids `instanceof`, because an application may accidentally bundle two copies of Yjs. */
const DOC: Rule = {
  expected: 'a Y.Doc',
  isMet: (value) => hasMethods(value, 'getText', 'transact'),
};

function destroyed(): DoyenError {
  return new DoyenError('left', 'whenSynced(): the provider was destroyed, or its node has left.');
}
