import type { SignalingLimits } from './limits.ts';
import { type Level, TokenBucket } from './token-bucket.ts';

// Authorization failures expire, because many users may share an address.
const FAILURE_MEMORY_MS = 15 * 60_000;
// How many addresses without a socket are tracked. The oldest is evicted first.
const MAX_IDLE_ADDRESSES = 65_536;
// How many of those are persisted. Writing all of them on every change would take megabytes.
const MAX_STORED_ADDRESSES = 1_024;

/** The persisted state of an address, so that its rate limits survive a restart. */
export interface AddressState {
  readonly address: string;
  readonly joins: Level;
  readonly failures: number;
  readonly failedAt: number;
}

interface AddressRecord<C> {
  readonly sockets: Set<C>;
  readonly joins: TokenBucket;
  failures: number;
  failedAt: number;
}

/**
 * Tracks the open sockets, join rate and authorization failures of each address. Sockets are kept
 * in a set rather than counted, so the total cannot drift.
 */
export class AddressBook<C> {
  readonly #limits: SignalingLimits;
  readonly #busy = new Map<string, AddressRecord<C>>();
  readonly #idle = new Map<string, AddressRecord<C>>();

  constructor(limits: SignalingLimits) {
    this.#limits = limits;
  }

  get size(): number {
    return this.#busy.size + this.#idle.size;
  }

  /** Adds a socket, or returns false if its address is over a limit. */
  admit(address: string, socket: C, now: number): boolean {
    const record = this.#record(address, now);
    const isOverJoins = record.joins.take(1, now) > 0;
    const isOverSockets = record.sockets.size >= this.#limits.maxSocketsPerIp;
    if (!isOverJoins && !isOverSockets) record.sockets.add(socket);
    this.#store(address, record);
    return record.sockets.has(socket);
  }

  /** Adds a socket that was admitted before a restart, without checking limits. */
  readmit(address: string, socket: C, now: number): void {
    const record = this.#record(address, now);
    record.sockets.add(socket);
    this.#store(address, record);
  }

  release(address: string, socket: C): void {
    const record = this.#busy.get(address);
    if (record === undefined) return;
    record.sockets.delete(socket);
    this.#store(address, record);
  }

  /**
   * Records an authorization failure and returns how long to delay the response, in milliseconds.
   */
  refused(address: string, now: number): number {
    const record = this.#record(address, now);
    if (hasNoRecentFailures(record, now)) record.failures = 0;
    const delayMs = this.#limits.authDelayMs * 2 ** Math.min(record.failures, 30);
    record.failures += 1;
    record.failedAt = now;
    this.#store(address, record);
    return Math.min(delayMs, this.#limits.maxAuthDelayMs);
  }

  /** Drops addresses that have no sockets, recent failures or recent joins. */
  sweep(now: number): void {
    for (const [address, record] of this.#idle) {
      if (hasNoRecentFailures(record, now) && record.joins.isFull(now)) this.#idle.delete(address);
    }
  }

  /** The time by which every currently idle address will have expired. */
  get idleExpiresAt(): number {
    let at = 0;
    for (const { joins, failures, failedAt } of this.#idle.values()) {
      at = Math.max(at, joins.fullAt, failures === 0 ? 0 : failedAt + FAILURE_MEMORY_MS);
    }
    return at;
  }

  /** Returns all active addresses and the most recent idle ones. */
  state(): AddressState[] {
    const idle = [...this.#idle].slice(-MAX_STORED_ADDRESSES);
    return [...idle, ...this.#busy].map(([address, { joins, failures, failedAt }]) => {
      return { address, joins: joins.level, failures, failedAt };
    });
  }

  restore(addresses: readonly AddressState[]): void {
    for (const { address, joins, failures, failedAt } of addresses) {
      const record = { sockets: new Set<C>(), joins: this.#joins(joins), failures, failedAt };
      this.#idle.set(address, record);
    }
  }

  #joins(level: { now: number; tokens?: number }): TokenBucket {
    const perMin = this.#limits.joinsPerIpPerMin;
    return new TokenBucket({ perSec: perMin / 60, burst: perMin, ...level });
  }

  #record(address: string, now: number): AddressRecord<C> {
    return (
      this.#busy.get(address) ??
      this.#idle.get(address) ?? {
        sockets: new Set(),
        joins: this.#joins({ now }),
        failures: 0,
        failedAt: 0,
      }
    );
  }

  #store(address: string, record: AddressRecord<C>): void {
    const isBusy = record.sockets.size > 0;
    this.#idle.delete(address);
    if (isBusy) {
      this.#busy.set(address, record);
    } else {
      this.#busy.delete(address);
      this.#idle.set(address, record);
    }

    for (const oldest of this.#idle.keys()) {
      if (this.#idle.size <= MAX_IDLE_ADDRESSES) break;
      this.#idle.delete(oldest);
    }
  }
}

const hasNoRecentFailures = (
  { failures, failedAt }: AddressRecord<unknown>,
  now: number,
): boolean => failures === 0 || now - failedAt >= FAILURE_MEMORY_MS;
