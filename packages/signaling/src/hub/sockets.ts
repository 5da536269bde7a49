import { AddressBook, type AddressState } from './address-book.ts';
import {
  type Connection,
  type ConnectionState,
  newConnection,
  pingAfterMs,
  stateOf,
} from './hub-connection.ts';
import type { SignalingLimits } from './limits.ts';
import { type Member, sourceOf } from './room.ts';

/** Where a socket comes from, and which room it is for. */
export interface Arrival {
  readonly room: string;
  readonly address: string;
  readonly now: number;
  /** The `hello` parameter of the socket's URL, not yet validated. */
  readonly earlyHello?: string | undefined;
}

/** The persisted state of a hub's sockets. */
export interface SocketsState<C> {
  readonly connections: readonly ConnectionState<C>[];
  readonly addresses: readonly AddressState[];
}

/** Tracks a hub's open sockets and enforces the per-address and per-user limits. */
export class Sockets<C> {
  readonly #limits: SignalingLimits;
  readonly #open = new Map<C, Connection<C>>();
  /** Sockets that have not joined a room yet, oldest first. */
  readonly #pending = new Set<Connection<C>>();
  readonly #book: AddressBook<C>;

  constructor(limits: SignalingLimits) {
    this.#limits = limits;
    this.#book = new AddressBook(limits);
  }

  get counts(): { readonly sockets: number; readonly pending: number; readonly addresses: number } {
    return { sockets: this.#open.size, pending: this.#pending.size, addresses: this.#book.size };
  }

  /** Returns a copy, so that callers can close sockets while iterating. */
  get all(): readonly Connection<C>[] {
    return [...this.#open.values()];
  }

  get(socket: C): Connection<C> | undefined {
    return this.#open.get(socket);
  }

  /** Whether admitting a socket requires evicting another. */
  get isFull(): boolean {
    const { maxSockets, maxPendingHello } = this.#limits;
    return this.#open.size >= maxSockets || this.#pending.size >= maxPendingHello;
  }

  /**
   * Picks the socket to evict for a new one from `address`: the oldest that has not sent `hello` or
   * is awaiting a delayed rejection. Legitimate clients send `hello` immediately. Sockets from the
   * same address are skipped, so opening more gains nothing.
   */
  evictionCandidate(address: string): Connection<C> | undefined {
    for (const connection of this.#pending) {
      if (connection.phase !== 'authorizing' && connection.address !== address) return connection;
    }
    return undefined;
  }

  /** Adds a socket, unless its address has too many. */
  add(socket: C, { room, address, now }: Arrival): Connection<C> | undefined {
    if (!this.#book.admit(address, socket, now)) return undefined;
    return this.#put(newConnection(this.#limits, { socket, room, address, now }));
  }

  /** Also counts a socket against a user. Returns false if the user is over a limit. */
  assign(connection: Connection<C>, user: string, now: number): boolean {
    connection.user = user;
    return this.#book.admit(sourceOf(connection), connection.socket, now);
  }

  /** Marks the connection as joined until `deadline`. */
  markJoined(connection: Connection<C>, member: Member<C>, deadline: number): void {
    this.#pending.delete(connection);
    Object.assign(connection, { phase: 'joined', hello: undefined, member, deadline });
  }

  remove(connection: Connection<C>): void {
    const { socket, address } = connection;
    this.#open.delete(socket);
    this.#pending.delete(connection);
    for (const source of [address, sourceOf(connection)]) this.#book.release(source, socket);
  }

  /**
   * Records an authorization failure and returns how long to delay the response, in milliseconds.
   */
  refused(address: string, now: number): number {
    return this.#book.refused(address, now);
  }

  /** Drops idle addresses and users whose rate limits have expired. */
  sweep(now: number): void {
    this.#book.sweep(now);
  }

  /** When the next socket must be closed or pinged, or `Infinity` if there are none. */
  dueAt(now: number): number {
    const times = this.all.map(({ deadline }) => deadline);
    // Wake often enough to ping every idle socket before it times out.
    const idleMs = this.#limits.idleTimeoutMs - pingAfterMs(this.#limits);
    if (this.#open.size > this.#pending.size) times.push(now + idleMs);
    return Math.min(...times);
  }

  /** The time by which every currently idle address and user will have expired. */
  get idleExpiresAt(): number {
    return this.#book.idleExpiresAt;
  }

  state(): SocketsState<C> {
    return { connections: this.all.map(stateOf), addresses: this.#book.state() };
  }

  restore({ connections, addresses }: SocketsState<C>, now: number): void {
    this.#book.restore(addresses);
    for (const state of connections) {
      const { socket, roomId: room, address } = state;
      const connection = newConnection<C>(this.#limits, { socket, room, address, now });
      Object.assign(connection, state);
      this.#put(connection);
      for (const source of [address, sourceOf(connection)]) this.#book.readmit(source, socket, now);
    }
  }

  #put(connection: Connection<C>): Connection<C> {
    this.#open.set(connection.socket, connection);
    if (connection.phase !== 'joined') this.#pending.add(connection);
    return connection;
  }
}
