import type { Lane, LinkDownReason, SendResult, TransportHandler } from '@doyen/core';
import { Backoff, RateLimiter } from '@doyen/core/internal';
import { Alarm } from '@doyen/signaling';
import { Attempt, mintNumber } from './attempt.ts';
import type { Link, LinkEvents } from './link.ts';
import type { Signal } from './signal.ts';

/** What a contact needs of the transport that it belongs to. */
export interface ContactHost {
  /** Instance of this node. */
  readonly self: string;
  /** Whether only nodes that know the secret can make signals. The server or a stranger may send old ones again. */
  readonly isPrivate: boolean;
  readonly handler: TransportHandler;
  /** Whether this node is connected to the signaling server. Otherwise its routes may be out of date. */
  readonly isInRoom: boolean;
  /** Whether this node may begin one more link now, which then counts as begun. */
  hasRoom(): boolean;
  /** `other`: the instance at the other end. */
  connect(other: string, isOffer: boolean, events: LinkEvents): Link;
  readonly post: (route: string, signal: Signal) => void;
  /** Somebody has opened a link under the id of a node, and does not know the secret. */
  unproved(id: string): void;
  /** Checks that the signaling connection is alive, and reconnects if it is not. */
  probeSignaling(): void;
  /** The contact has gained or lost a link, or a try to get one has failed. */
  changed(): void;
}

/**
 * One other instance: how to reach it, the link to it, and the tries to get one. Of two instances
 * the greater offers. Instances are compared, not signaling ids: an end that lost the server comes
 * back under a new id, and both ends must still agree on who offers.
 */
export class Contact {
  readonly instance: string;
  /** Id of the node, as it says itself. */
  readonly id: string;
  readonly #host: ContactHost;
  /**
   * Signaling ids under which the instance is in the room. The first was not used for longest: a stranger can enter
   * the room with a copy of what this instance says of itself, and must not get all signals.
   */
  readonly #routes = new Set<string>();
  readonly #backoff = new Backoff();
  /** Limits the tries that the other end may start, which else could use up those of this node. */
  readonly #starts = new RateLimiter(MAX_STARTS);
  /**
   * The greatest number of an offer or call, so that an old one starts nothing: for all routes in a private room,
   * else for each route, as a stranger on another one may name any number.
   */
  readonly #newest = new Map<string, number>();
  /** The try that has brought a link. */
  #open: Attempt | null = null;
  /** The most recent link, even if it has ended: it often closes just before the server reports its peer away. */
  #lastLink: Pick<Attempt, 'key' | 'route'> | undefined;
  /** The try under way. */
  #attempt: Attempt | null = null;
  #retry: Alarm | undefined;
  /** Tries in a row that have brought no link. */
  #failures = 0;
  #failureCause: unknown;
  /** When the other end last called for an offer while the link still looked healthy from here. */
  #declinedCallAtMs = -Infinity;

  constructor(host: ContactHost, instance: string, id: string) {
    this.#host = host;
    this.instance = instance;
    this.id = id;
  }

  get key(): string | undefined {
    return this.#open?.key;
  }

  /** The instance is in the room, and there is no link to it. */
  get isPending(): boolean {
    return !this.#open && this.#route !== undefined;
  }

  /** The instance is in the room, but the last tries have brought no link. */
  get isUnreachable(): boolean {
    return this.isPending && this.#failures >= FAILURES_TO_TELL;
  }

  /** Why the last attempt failed, or `undefined` if it found no network path. */
  get failureCause(): unknown {
    return this.#failureCause;
  }

  get isIdle(): boolean {
    return this.connectionCount === 0 && this.#routes.size === 0;
  }

  get connectionCount(): number {
    return Number(this.#open !== null) + Number(this.#attempt !== null);
  }

  /** The instance is in the room as `route`. Dials at once. */
  addRoute(route: string): void {
    this.#routes.add(route);
    this.nudge();
    if (this.#open?.route === route) this.#host.handler.hint(this.#open.key, 'present');
  }

  /** The instance is no longer in the room as `route`; if it is `away` it may come back. An open link stays. */
  removeRoute(route: string, isAway: boolean): void {
    this.#routes.delete(route);
    this.#newest.delete(route);
    if (!isAway) this.routeFailed(route);
    else this.reportAway(route);
  }

  /** The server reports that the instance has disconnected from `route`. */
  reportAway(route: string): void {
    if (this.#lastLink?.route === route) this.#host.handler.hint(this.#lastLink.key, 'away');
  }

  /** No signal reaches the other end over this route. */
  routeFailed(route: string): void {
    if (this.#attempt?.route !== route) return;
    this.#failed(new Error('the signaling server did not deliver a signal'));
  }

  /** The instance or the network is back: dials without waiting. */
  nudge(): void {
    this.#backoff.reset();
    if (this.#offers) this.#dial();
    else this.#dialLater();
  }

  /** Signaling has reconnected, so any signals sent to repair a stale link may have been lost. */
  resumeRepair(): void {
    if (this.#open?.link.isStale) this.#dial();
  }

  send(bytes: Uint8Array, lane: Lane): SendResult {
    return this.#open ? this.#open.link.send(bytes, lane) : 'dropped';
  }

  /** A signal that came in over one of the routes. */
  receive(route: string, signal: Signal): void {
    if (signal.from !== this.instance || signal.to !== this.#host.self) return;
    const { kind, attempt } = signal;
    const isStart = kind === 'call' || (kind === 'offer' && attempt !== this.#attempt?.id);
    if (isStart) this.#answer(route, signal);
    else this.#attempt?.receive(route, signal);
  }

  /** Ends everything and reports nothing. */
  async close(lingerMs: number): Promise<void> {
    const open = this.#open;
    this.#open = null;
    this.#routes.clear();
    this.#retry?.cancel();
    this.#endAttempt();
    await open?.link.close(lingerMs);
  }

  get #offers(): boolean {
    return this.#host.self > this.instance;
  }

  get #route(): string | undefined {
    return [...this.#routes][0];
  }

  /** Makes a link, or asks the other end for an offer. */
  #dial(): void {
    const route = this.#route;
    const isHealthy = this.#open && !this.#open.link.isStale;
    if (isHealthy || this.#attempt || route === undefined) return;
    const attempt = mintNumber();
    if (this.#offers) {
      this.#begin(attempt, route);
      return;
    }
    this.#use(route);
    const { self } = this.#host;
    this.#host.post(route, { kind: 'call', attempt, from: self, to: this.instance, seq: 0 });
    this.#dialLater();
  }

  #dialLater(): void {
    this.#retry?.cancel();
    const callsForRepair = !this.#offers && this.#open?.link.isStale;
    if (!this.isPending && !callsForRepair) return;
    const offerMs = this.#offers ? 0 : OFFER_MS;
    this.#retry = new Alarm(() => this.#dial(), offerMs + this.#backoff.nextDelayMs());
  }

  /**
   * Replaces the link only if it has stalled at both ends: one end calls, and the other offers.
   * A paused peer does neither, so it keeps its link and costs no connections (W10).
   */
  #stalled({ key, route }: Attempt): void {
    if (!this.#host.isInRoom || this.#route === undefined) return;
    // Not when the link opens: the node ignores hints until it knows the member behind a link.
    if (this.#routes.has(route)) this.#host.handler.hint(key, 'present');
    this.#host.probeSignaling();
    this.#backoff.reset();
    if (!this.#offers || performance.now() - this.#declinedCallAtMs < OFFER_MS) this.#dial();
  }

  /** The other end offers a link, or calls for an offer: what this end tries at the moment has not reached it. */
  #answer(route: string, signal: Signal): void {
    const isCall = signal.kind === 'call';
    if (isCall !== this.#offers) return;
    if (!this.#mayReplace(route, isCall)) {
      if (isCall) this.#declinedCallAtMs = performance.now();
      return;
    }
    if (!this.#mayStart(signal.attempt, route)) return;
    this.#endAttempt();
    if (isCall) this.#begin(mintNumber(), route);
    else this.#begin(signal.attempt, route)?.receive(route, signal);
  }

  /**
   * Whether the end behind `route` may replace the open link: that seems dead, or a new one is offered over the route
   * over which it was made. A call is no sign that the link is lost, as the server may have held it back.
   */
  #mayReplace(route: string, isCall: boolean): boolean {
    if (!this.#open || this.#open.link.isStale) return true;
    return !isCall && this.#open.route === route;
  }

  /** Whether the other end may start a try: each number once, and not too many. */
  #mayStart(number: number, route: string): boolean {
    const source = this.#host.isPrivate ? '' : route;
    if (number <= (this.#newest.get(source) ?? -1)) return false;
    this.#newest.set(source, number);
    return this.#starts.take(performance.now(), STARTS_MS);
  }

  /** Tries to make a link, unless this node has enough of them. */
  #begin(id: number, route: string): Attempt | undefined {
    const host = this.#host;
    if (!host.hasRoom()) {
      this.#dialLater();
      return undefined;
    }
    this.#use(route);
    const { self, post } = host;
    const options = { id, route, isOffer: this.#offers, self, other: this.instance, post };
    const attempt: Attempt = new Attempt(options, (signal) =>
      host.connect(this.instance, this.#offers, {
        signal,
        open: () => this.#opened(attempt),
        message: (bytes) => host.handler.message(attempt.key, bytes),
        unproved: () => host.unproved(this.id),
        stalled: () => this.#stalled(attempt),
        unreachable: () => host.handler.hint(attempt.key, 'unreachable'),
        down: (why, cause) =>
          this.#attempt === attempt ? this.#failed(cause) : this.#down(attempt, why),
      }),
    );
    this.#attempt = attempt;
    return attempt;
  }

  /** A route that is used becomes the last. */
  #use(route: string): void {
    this.#routes.delete(route);
    this.#routes.add(route);
  }

  #opened(attempt: Attempt): void {
    const replaced = this.#open;
    attempt.end();
    this.#attempt = null;
    this.#open = attempt;
    this.#lastLink = { key: attempt.key, route: attempt.route };
    this.#failures = 0;
    this.#host.handler.linkUp(attempt.key, { id: this.id });
    if (replaced) {
      void replaced.link.close(0);
      this.#host.handler.linkDown(replaced.key, 'replaced');
    }
    this.#host.changed();
  }

  #down(open: Attempt, why: LinkDownReason): void {
    if (this.#open !== open) return;
    const { key, endedAtMs } = open;
    if (performance.now() - endedAtMs > SETTLED_MS) this.#backoff.reset();
    this.#open = null;
    this.#host.handler.linkDown(key, why);
    this.#dialLater();
    this.#host.changed();
  }

  #failed(cause: unknown): void {
    this.#failureCause = cause;
    this.#failures += 1;
    this.#endAttempt();
    this.#dialLater();
    this.#host.changed();
  }

  #endAttempt(): void {
    this.#attempt?.end();
    void this.#attempt?.link.close(0);
    this.#attempt = null;
  }
}

/** One failure may be a lost packet; two say something about the network. */
const FAILURES_TO_TELL = 2;

/** An end that waits for an offer calls for one after this time. An offer takes one round over the server, far less. */
const OFFER_MS = 2_000;

/** A link that stood this long was a good one: the next failure is the first again. */
const SETTLED_MS = 30_000;

/** More starts than the back-off of an honest end makes, few enough to be no burden. */
const MAX_STARTS = 16;
const STARTS_MS = 10_000;
