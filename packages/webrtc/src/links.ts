import type { FaultCode, Lane, SendResult, TransportHandler } from '@doyen/core';
import { Alarm, RateLimiter } from '@doyen/core/internal';
import {
  type ClientErrorCode,
  type IceServer,
  isIceServers,
  SignalingClient,
} from '@doyen/signaling';
import { Contact, type ContactHost } from './contact.ts';
import { type Introduction, isOfferer, parseIntroduction } from './introduction.ts';
import { Link, type LinkEvents } from './link.ts';
import { type CheckedOptions, hasTurnServer } from './options.ts';
import type { Room } from './room.ts';
import { encodeSignal, parseSignal, type Signal } from './signal.ts';

/** Maintains a link to every other node in the cluster's signaling room. */
export class Links implements ContactHost {
  readonly self: string;
  readonly handler: TransportHandler;
  readonly post = (route: string, signal: Signal): void => {
    this.#signaling.send(route, this.#room.seal(encodeSignal(signal)), route);
  };
  readonly #options: CheckedOptions;
  readonly #room: Room;
  readonly #node: Introduction;
  readonly #signaling: SignalingClient;
  /** By instance and start time. An impostor that changed the time could otherwise swap a peer's role. */
  readonly #contacts = new Map<string, Contact>();
  /** By signaling id. */
  readonly #routes = new Map<string, Contact>();
  /** Rate-limits new connections, because peer churn could exhaust the browser's allowance. */
  readonly #connectLimiter: RateLimiter;
  /** As last reported, or -1 until discovery has completed. */
  #pending = -1;
  /** Delays the first discovery while a server that has just started awaits its former clients. */
  #warmup: Alarm | undefined;
  #isClosed = false;
  /** Whether the latest connection had one. */
  #hasTurnServer = false;
  /** Ongoing faults. Each is reported once until it clears. */
  readonly #activeFaults = new Set<FaultCode>();

  constructor(options: CheckedOptions, room: Room, node: Introduction, handler: TransportHandler) {
    this.#options = options;
    this.#room = room;
    this.#node = node;
    this.self = node.instance;
    this.handler = handler;
    this.#connectLimiter = new RateLimiter(2 * options.maxLinks);
    const { signaling: url, token, WebSocket } = options;
    const meta = room.seal(JSON.stringify(node));
    this.#signaling = new SignalingClient({ url, room: room.id, meta, token, WebSocket });
    this.#listen();
  }

  /** Returns a copy, because acting on a contact may modify the map. */
  get #all(): readonly Contact[] {
    return [...this.#contacts.values()];
  }

  get isPrivate(): boolean {
    return this.#room.bind !== undefined;
  }

  get isInRoom(): boolean {
    return this.#signaling.state === 'ready';
  }

  /** Keys of the open links. */
  get keys(): readonly string[] {
    return this.#all.flatMap((contact) => contact.key ?? []);
  }

  send(key: string, bytes: Uint8Array, lane: Lane): SendResult {
    return this.#all.find((contact) => contact.key === key)?.send(bytes, lane) ?? 'dropped';
  }

  /** Retries immediately after the network comes back. */
  retryNow(): void {
    this.#signaling.reconnectNow();
    for (const contact of this.#all) contact.retryNow();
  }

  /** Closes every link and leaves the room without emitting events. */
  async close(lingerMs: number): Promise<void> {
    this.#isClosed = true;
    this.#warmup?.cancel();
    this.#signaling.close();
    await Promise.all(this.#all.map((contact) => contact.close(lingerMs)));
  }

  reserveConnection(): boolean {
    const count = this.#all.reduce((sum, c) => sum + c.connectionCount, 0);
    const { maxLinks } = this.#options;
    const isFull = count >= maxLinks;
    if (isFull)
      this.#reportFault(
        'links-exhausted',
        `webrtc() reached its limit of ${maxLinks} links. Raise maxLinks to connect to more peers.`,
      );
    else this.#activeFaults.delete('links-exhausted');
    return !isFull && this.#connectLimiter.take(performance.now(), CONNECT_WINDOW_MS);
  }

  connect(other: string, isOffer: boolean, events: LinkEvents): Link {
    const { rtc, iceTransportPolicy } = this.#options;
    const binding = this.#room.bind?.(this.self, other);
    const iceServers = () => this.#iceServers();
    return new Link({ initiator: isOffer, rtc, iceServers, iceTransportPolicy, binding }, events);
  }

  probeSignaling(): void {
    this.#signaling.probe(PROBE_TIMEOUT_MS);
  }

  unauthenticated(id: string): void {
    const message = `webrtc() rejected ${id}, which did not prove that it knows the secret.`;
    this.#reportFault('peer-unauthenticated', message);
  }

  changed(): void {
    if (this.#isClosed) return;
    for (const [key, { isIdle }] of this.#contacts) if (isIdle) this.#contacts.delete(key);
    const unreachable = this.#all.find((contact) => contact.isUnreachable);
    // Otherwise this node would seem to be alone.
    if (unreachable) this.#reportUnreachable(unreachable);
    else this.#activeFaults.delete('peer-unreachable');
    const pending = this.#all.filter((contact) => contact.isPending).length;
    if (pending === this.#pending || this.#warmup) return;
    this.#pending = pending;
    this.handler.discovery(pending);
  }

  #listen(): void {
    const signaling = this.#signaling;
    signaling.addEventListener('statechange', () => this.#stateChanged());
    // A closing page may get its goodbye to the server but not to its peers. Must run before #update().
    signaling.addEventListener('left', ({ peer, reason }) => {
      if (reason === 'bye') this.#routes.get(peer)?.reportAway(peer);
    });
    for (const type of ['ready', 'joined', 'away', 'back', 'left'] as const) {
      signaling.addEventListener(type, () => this.#update());
    }
    signaling.addEventListener('ready', () => {
      for (const contact of this.#all) contact.resumeRepair();
    });
    signaling.addEventListener('error', ({ code, ref, cause }) => {
      if (ref === undefined) this.#refused(cause === undefined ? code : `${code} (${cause})`);
      else if (UNDELIVERED.has(code)) this.#routes.get(ref)?.routeFailed(ref);
    });
    signaling.addEventListener('signal', ({ from, data }) => {
      const contact = this.#routes.get(from);
      const signal = contact && parseSignal(this.#room.unseal(data));
      if (signal) contact.receive(from, signal);
    });
  }

  /**
   * Syncs routes with the server's peer list. Additions come first, since a node may be back with a
   * new id.
   */
  #update(): void {
    const { peers } = this.#signaling;
    for (const { peer, meta, away } of peers.values()) {
      if (!away && !this.#routes.has(peer) && meta !== undefined) this.#addPeer(peer, meta);
    }
    for (const [route, contact] of this.#routes) {
      const peer = peers.get(route);
      if (peer && !peer.away) continue;
      this.#routes.delete(route);
      contact.removeRoute(route, peer !== undefined);
    }
    this.changed();
  }

  #stateChanged(): void {
    const { state } = this.#signaling;
    const { signaling: url } = this.#options;
    if (state === 'ready') {
      this.#activeFaults.delete('signaling-unreachable');
      this.#activeFaults.delete('signaling-refused');
      this.#awaitWarmup();
    } else if (state === 'waiting' && !this.#activeFaults.has('signaling-refused')) {
      // Browsers cannot distinguish a wrong path from a server that is down.
      const hint = /\/v1\/*$/.test(new URL(url).pathname) ? '' : ' Is /v1 missing from the path?';
      this.#reportFault('signaling-unreachable', `Cannot reach ${url}; retrying.${hint}`);
    } else if (state === 'failed') {
      this.#failed();
    }
  }

  /**
   * A token can be renewed and a server reconfigured. A node that gave up would stay `joined`, and lead
   * alone for as long as it runs (W5h).
   */
  #failed(): void {
    const { code, reason } = this.#signaling;
    // The page blocks the socket, which cannot change. The `error` event that follows has the cause.
    if (code === undefined) return;
    const isFinal = reason === 'removed';
    const hint = reason === 'origin not allowed' ? ORIGIN_HINT : '';
    this.#refused(
      `code ${code}${reason && ` (${reason})`}; ${isFinal ? 'not ' : ''}retrying${hint}`,
    );
    if (!isFinal) this.#signaling.retryRefusal();
  }

  /** The room's leader may not be back yet, and this node would elect itself beside it (S30). */
  #awaitWarmup(): void {
    const { warmupMs } = this.#signaling;
    if (this.#pending >= 0 || this.#warmup || warmupMs <= 0) return;
    this.#warmup = new Alarm(() => {
      this.#warmup = undefined;
      this.changed();
    }, warmupMs);
  }

  #reportUnreachable({ id, failureCause }: Contact): void {
    const remedy = this.#hasTurnServer
      ? "Check the TURN server's address, credentials and open ports"
      : 'Some networks need a TURN server: see iceServers';
    const detail =
      failureCause === undefined
        ? `no network path was found. ${remedy}`
        : `${String(failureCause)}. Check that the peer is running, and the webrtc() options at both ends`;
    const message = `webrtc() cannot connect to ${id} and will keep retrying: ${detail}.`;
    this.#reportFault('peer-unreachable', message, failureCause);
  }

  #refused(why: string): void {
    this.#reportFault('signaling-refused', `${this.#options.signaling}: ${why}.`);
  }

  #addPeer(route: string, meta: string): void {
    const text = this.#room.unseal(meta);
    if (text === null) return this.unauthenticated(`peer ${route}`);
    const introduction = parseIntroduction(text);
    // Skip this node's own previous session, which the server may not have expired yet.
    if (this.#isClosed || !introduction || introduction.instance === this.self) return;
    const key = `${introduction.startedAt} ${introduction.instance}`;
    const contact =
      this.#contacts.get(key) ??
      new Contact(this, introduction, isOfferer(this.#node, introduction, this.isPrivate));
    this.#contacts.set(key, contact);
    this.#routes.set(route, contact);
    contact.addRoute(route);
  }

  async #iceServers(): Promise<readonly IceServer[]> {
    const servers = await this.#loadIceServers();
    this.#hasTurnServer = hasTurnServer(servers);
    if (this.#options.iceTransportPolicy === 'relay' && !this.#hasTurnServer)
      this.#reportFault('ice-servers-failed', NO_TURN_SERVER);
    return servers;
  }

  async #loadIceServers(): Promise<readonly IceServer[]> {
    const { iceServers } = this.#options;
    if (typeof iceServers !== 'function') return iceServers ?? this.#signaling.iceServers ?? [];
    try {
      const servers: unknown = await iceServers();
      if (isIceServers(servers)) return servers;
      throw new TypeError('it must return an array of { urls }');
    } catch (error) {
      this.#reportFault('ice-servers-failed', `iceServers() failed: ${String(error)}`);
    }
    return [];
  }

  #reportFault(code: FaultCode, message: string, cause?: unknown): void {
    if (this.#isClosed || this.#activeFaults.has(code)) return;
    this.#activeFaults.add(code);
    this.handler.fault(code, message, cause);
  }
}

const NO_TURN_SERVER =
  "webrtc() cannot connect to any peer: iceTransportPolicy is 'relay', but it received no TURN server. Add one to iceServers, here or on the signaling server.";

/** A node may start up to `2 * maxLinks` connections in this window. */
const CONNECT_WINDOW_MS = 10_000;

/** Whatever killed a link's path, such as a new NAT address, may have killed the signaling socket too. */
const PROBE_TIMEOUT_MS = 2_000;

/** Error codes that mean a signal was not delivered. */
const UNDELIVERED: ReadonlySet<ClientErrorCode> = new Set(['no_such_peer', 'rate_limited']);

const ORIGIN_HINT =
  ". Until the server's --origins lists this page's exact origin, this node elects itself";
