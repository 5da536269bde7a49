import { createHash } from 'node:crypto';
import { type Effect, Hub, type HubState, type LogEvent, type Verdict } from '../src/hub/hub.ts';
import { resolveLimits, type SignalingLimits } from '../src/hub/limits.ts';
import type { Selector } from '../src/hub/selector.ts';
import { PING, PONG } from '../src/protocol/protocol.ts';

/** A decoded server message; tests look at whatever fields they expect. */
export interface Received {
  readonly type: string;
  readonly [field: string]: unknown;
}

export interface Entered {
  readonly peer: string;
  readonly resume: string;
}

export const ROOM = 'room-of-the-hub-tests-1';

/** Runs a hub in virtual time, with strings as socket handles. */
export class HubDriver {
  hub: Hub<string>;
  readonly limits: SignalingLimits;
  readonly received = new Map<string, Received[]>();
  readonly closed = new Map<string, number>();
  /** The result of `authorize`. With `undefined`, it never returns. */
  verdict: Verdict | undefined = { isAllowed: true };
  readonly log: LogEvent[] = [];
  now = 1_000;
  #ids = 0;

  constructor(limits: Partial<SignalingLimits> = {}) {
    this.limits = resolveLimits(limits);
    this.hub = this.newHub();
  }

  protected newHub(): Hub<string> {
    return new Hub({
      limits: this.limits,
      randomId: () => `id-${++this.#ids}`,
      digest: (text) => createHash('sha256').update(text).digest('hex'),
      log: (event) => this.log.push(event),
    });
  }

  open(socket: string, { room = ROOM, address = 'here' } = {}): void {
    this.run(this.hub.open(socket, { room, address, now: this.now }));
  }

  send(socket: string, message: unknown): void {
    const text = typeof message === 'string' ? message : JSON.stringify(message);
    this.syncPings();
    this.run(this.hub.message(socket, text, this.now));
  }

  /** Sends a ping, as clients do every 25 s. */
  ping(socket: string): void {
    this.send(socket, PING);
  }

  /** Opens a socket and joins the room. */
  enter(
    socket: string,
    { room = ROOM, address = 'here', ...hello }: Record<string, string> = {},
  ): Entered {
    this.open(socket, { room, address });
    this.send(socket, { type: 'hello', ...hello });
    const ready = this.of(socket).find(({ type }) => type === 'ready');
    if (ready === undefined) throw new Error(`${socket} was not let in`);
    return { peer: String(ready['peer']), resume: String(ready['resume']) };
  }

  drop(socket: string, code = 1006): void {
    this.syncPings();
    this.run(this.hub.close(socket, code, this.now));
  }

  refuse(socket: string, code: number): void {
    this.run(this.hub.refuse(socket, { code, reason: '', now: this.now }));
  }

  /** Advances time, sweeping once per second. */
  pass(ms: number): void {
    for (let left = ms; left > 0; left -= 1_000) {
      this.now += Math.min(1_000, left);
      this.syncPings();
      this.run(this.hub.sweep(this.now));
    }
  }

  remove(who: Selector): void {
    this.run(this.hub.remove(who));
  }

  shutdown(spreadMs: number): void {
    this.run(this.hub.shutdown(spreadMs));
  }

  of(socket: string): Received[] {
    return this.received.get(socket) ?? [];
  }

  last(socket: string): Received | undefined {
    return this.of(socket).at(-1);
  }

  types(socket: string): string[] {
    return this.of(socket).map(({ type }) => type);
  }

  /** Clears the recorded messages. */
  clear(): void {
    this.received.clear();
  }

  /** Reports auto-answered pings to the hub. */
  protected syncPings(): void {
    // This driver lets the hub answer pings.
  }

  protected run(effects: readonly Effect<string>[]): void {
    for (const effect of effects) {
      const { socket } = effect;
      if (effect.type === 'send')
        this.received.set(socket, [...this.of(socket), JSON.parse(effect.text) as Received]);
      else if (effect.type === 'close') this.closed.set(socket, effect.code);
      else if (this.verdict !== undefined) {
        this.syncPings();
        this.run(this.hub.authorized(socket, this.verdict, this.now));
      }
    }
  }
}

/**
 * Simulates eviction after every step: sockets stay open, and a new hub is restored from storage.
 * Pings are answered without a hub, as on Cloudflare.
 */
export class EvictedDriver extends HubDriver {
  readonly #open = new Set<string>();
  readonly #pingedAt = new Map<string, number>();
  #stored: HubState<string> | undefined;
  #storedRevision = 0;
  writes = 0;

  override open(socket: string, options: { room?: string; address?: string } = {}): void {
    this.#open.add(socket);
    super.open(socket, options);
    this.#evict();
  }

  override send(socket: string, message: unknown): void {
    super.send(socket, message);
    this.#evict();
  }

  override ping(socket: string): void {
    if (!this.#open.has(socket)) return;
    this.#pingedAt.set(socket, this.now);
    this.received.set(socket, [...this.of(socket), JSON.parse(PONG)]);
  }

  override drop(socket: string, code = 1006): void {
    super.drop(socket, code);
    this.#open.delete(socket);
    this.#evict();
  }

  override refuse(socket: string, code: number): void {
    super.refuse(socket, code);
    this.#evict();
  }

  override pass(ms: number): void {
    for (let left = ms; left > 0; left -= 1_000) {
      super.pass(Math.min(1_000, left));
      this.#evict();
    }
  }

  override remove(who: Selector): void {
    super.remove(who);
    this.#evict();
  }

  override shutdown(spreadMs: number): void {
    super.shutdown(spreadMs);
    this.#evict();
  }

  protected override syncPings(): void {
    for (const [socket, at] of this.#pingedAt) this.hub.recordPing(socket, at);
  }

  protected override run(effects: readonly Effect<string>[]): void {
    this.#store();
    for (const effect of effects) if (effect.type === 'close') this.#open.delete(effect.socket);
    super.run(effects);
  }

  #store(): void {
    if (this.hub.revision === this.#storedRevision) return;
    this.#storedRevision = this.hub.revision;
    this.#stored = structuredClone(this.hub.state());
    this.writes += 1;
  }

  #evict(): void {
    // A server is not evicted while it awaits `authorize`.
    if (this.verdict === undefined) return;
    this.hub = this.newHub();
    this.#storedRevision = this.hub.revision;
    this.run(this.hub.restore(this.#stored, { open: this.#open, now: this.now }));
  }
}
