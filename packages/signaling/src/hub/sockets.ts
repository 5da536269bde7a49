import { AddressBook, type AddressState } from './address-book.ts';
import {
  askAfterMs,
  type Connection,
  type ConnectionState,
  newConnection,
  stateOf,
} from './hub-connection.ts';
import type { SignalingLimits } from './limits.ts';
import { type Member, sourceOf } from './room.ts';

/** Where a socket comes from, and which room it is for. */
export interface Arrival {
  readonly room: string;
  readonly address: string;
  readonly now: number;
}

/** What a host stores of the sockets of its hub. */
export interface SocketsState<C> {
  readonly connections: readonly ConnectionState<C>[];
  readonly addresses: readonly AddressState[];
}

/** The open sockets of a hub, and the limits of the addresses and users that they belong to. */
export class Sockets<C> {
  readonly #limits: SignalingLimits;
  readonly #open = new Map<C, Connection<C>>();
  /** The sockets that are in no room yet, the oldest first. */
  readonly #pending = new Set<Connection<C>>();
  readonly #book: AddressBook<C>;

  constructor(limits: SignalingLimits) {
    this.#limits = limits;
    this.#book = new AddressBook(limits);
  }

  get counts(): { readonly sockets: number; readonly pending: number; readonly addresses: number } {
    return { sockets: this.#open.size, pending: this.#pending.size, addresses: this.#book.size };
  }

  /** All open sockets, in a list that stays the same while the caller closes some of them. */
  get all(): readonly Connection<C>[] {
    return [...this.#open.values()];
  }

  get(socket: C): Connection<C> | undefined {
    return this.#open.get(socket);
  }

  /** Whether the hub can take no further socket unless it closes one. */
  get isFull(): boolean {
    const { maxSockets, maxPendingHello } = this.#limits;
    return this.#open.size >= maxSockets || this.#pending.size >= maxPendingHello;
  }

  /**
   * The socket that makes room for one from `address`: the oldest that still owes its `hello`, or waits to be told
   * that it is refused. An honest client says hello at once, so this one has had the most time. An address never
   * gains by opening more sockets.
   */
  silentFor(address: string): Connection<C> | undefined {
    for (const connection of this.#pending)
      if (connection.phase !== 'authorizing' && connection.address !== address) return connection;
    return undefined;
  }

  /** Adds a socket, unless its address has too many. */
  add(socket: C, { room, address, now }: Arrival): Connection<C> | undefined {
    if (!this.#book.admit(address, socket, now)) return undefined;
    return this.#put(newConnection(this.#limits, { socket, room, address, now }));
  }

  /** Counts a socket for a user as well. Gives false when the user has too many. */
  assign(connection: Connection<C>, user: string, now: number): boolean {
    connection.user = user;
    return this.#book.admit(sourceOf(connection), connection.socket, now);
  }

  /** The socket stands for a member from now on, until `deadline` at most. */
  seat(connection: Connection<C>, member: Member<C>, deadline: number): void {
    this.#pending.delete(connection);
    Object.assign(connection, { phase: 'joined', hello: undefined, member, deadline });
  }

  remove(connection: Connection<C>): void {
    const { socket, address } = connection;
    this.#open.delete(socket);
    this.#pending.delete(connection);
    for (const source of [address, sourceOf(connection)]) this.#book.release(source, socket);
  }

  /** Notes that a client of this address was refused. Gives the ms to wait before it is told. */
  refused(address: string, now: number): number {
    return this.#book.refused(address, now);
  }

  /** Forgets addresses and users without a socket that nothing limits any more. */
  sweep(now: number): void {
    this.#book.sweep(now);
  }

  /** When the next socket is to be closed, or asked for a sign of life; `Infinity` when there is none. */
  dueAt(now: number): number {
    const times = this.all.map(({ deadline }) => deadline);
    // The hub closes no quiet socket before it has asked its client once for a sign of life.
    const idleMs = this.#limits.idleTimeoutMs - askAfterMs(this.#limits);
    if (this.#open.size > this.#pending.size) times.push(now + idleMs);
    return Math.min(...times);
  }

  /** From then on `sweep()` forgets every address and user that has no socket now. */
  get forgetsAt(): number {
    return this.#book.forgetsAt;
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
