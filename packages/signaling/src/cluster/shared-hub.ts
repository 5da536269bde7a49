import { byteLength } from '@doyen/core/internal';
import {
  type Arrival,
  type Effect,
  Hub,
  type HubMetrics,
  type HubOptions,
  type SignalOrigin,
  type Verdict,
} from '../hub/hub.ts';
import type { Selector } from '../hub/selector.ts';
import { spreadMsOf } from '../hub/spread.ts';
import { Traffic, UNSENT_RETRY_MS } from '../hub/traffic.ts';
import { parseClientMessage, parseEarlyHello, refOf } from '../protocol/client-messages.ts';
import { closing } from '../protocol/closing.ts';
import { CLOSE } from '../protocol/protocol.ts';
import type { Backplane } from './backplane.ts';
import { type InstanceLink, Instances, LOCAL } from './instances.ts';
import { checkSharedLimits, type SocketMessage } from './messages.ts';
import { nameOf, RemoteSockets } from './remote-sockets.ts';

export interface SharedHubOptions<C> extends HubOptions {
  readonly backplane: Backplane;
  readonly now: () => number;
  /** Executes effects that are triggered by other instances rather than returned from a call. */
  readonly apply: (effects: readonly Effect<C>[]) => void;
  readonly onError: (error: unknown) => void;
}

/** A local socket, whose room may be owned by another instance. */
interface Client<C> {
  readonly socket: C;
  readonly room: string;
  readonly address: string;
  readonly earlyHello: string | undefined;
  readonly traffic: Traffic;
  owner: InstanceLink | typeof LOCAL | undefined;
  /** `Instances.revision` at the last owner lookup. */
  revision: number;
  /** Identifies the socket to its owner. Reassigned when the owner changes. */
  socketNumber: number;
  isGreeted: boolean;
}

/**
 * A hub for multi-instance deployments. Each room lives in the hub of one instance, its owner. The
 * other instances forward socket events to it over the backplane and receive its effects. Methods
 * behave like those of `Hub` unless noted.
 */
export class SharedHub<C extends object> {
  readonly #options: SharedHubOptions<C>;
  readonly #instances: Instances;
  readonly #hub: Hub<C | string>;
  readonly #clients = new Map<C, Client<C>>();
  readonly #numbered = new Map<number, Client<C>>();
  readonly #remoteSockets: RemoteSockets;
  #count = 0;
  #left: Promise<void> | undefined;

  /** @throws RangeError if the limits allow messages that are too large for a backplane. */
  constructor(options: SharedHubOptions<C>) {
    checkSharedLimits(options.limits);
    this.#options = options;
    this.#hub = new Hub(options);
    this.#instances = new Instances({
      ...options,
      onMessage: (link, message) => this.#options.apply(this.#receive(link, message)),
      onReset: (link) => this.#options.apply(this.#handleReset(link)),
      onRemove: (who) => this.#options.apply(this.remove(who)),
    });
    this.#remoteSockets = new RemoteSockets((link, payload) => this.#instances.send(link, payload));
  }

  /** Counts for the rooms that this instance owns, including their remote sockets. */
  metrics(): HubMetrics {
    return this.#hub.metrics();
  }

  /** Always false: an instance without sockets still sends heartbeats and owns rooms. */
  get isEmpty(): boolean {
    return false;
  }

  /** Why this instance is not ready, or `undefined` if it is. */
  get problem(): string | undefined {
    return this.#instances.problem;
  }

  /** How many instances share the rooms, this one included. */
  get instances(): number {
    return this.#instances.count;
  }

  /** Set by `shutdown()`. Resolves once the broker accepts the `leave` message, or after 1 s. */
  get left(): Promise<void> | undefined {
    return this.#left;
  }

  /** If another instance owns the room, the `welcome` is sent asynchronously. */
  open(socket: C, { room, address, earlyHello, now }: Arrival): Effect<C>[] {
    const traffic = new Traffic(this.#options.limits, now);
    const place = { owner: undefined, revision: 0, socketNumber: 0, isGreeted: false };
    // Drop an invalid one here, so that it costs neither memory nor the broker's bandwidth.
    const valid = parseEarlyHello(earlyHello) && earlyHello;
    const client = { socket, room, address, earlyHello: valid, traffic, ...place };
    this.#clients.set(socket, client);
    return this.#assignOwner(client, now);
  }

  message(socket: C, text: string, now: number): Effect<C>[] {
    const client = this.#clients.get(socket);
    if (client === undefined) return [];
    if (client.owner === LOCAL) return this.#route(this.#hub.message(socket, text, now));
    // The owner also rate-limits, but by then a flood would already have gone through the broker.
    const rateMs = client.traffic.take(byteLength(text), now);
    if (client.traffic.isFlooded) return this.refuse(socket, { ...closing('flood'), now });
    // Without an owner, either the client has not been welcomed yet or the next sweep will close
    // it.
    if (client.owner === undefined) return [];

    const retryMs = rateMs || (this.#instances.isBusy && isSheddable(text) ? UNSENT_RETRY_MS : 0);
    if (retryMs > 0) {
      const ref = refOf(parseClientMessage(text));
      const error = { type: 'error', code: 'rate_limited', ...ref, retryMs };
      return [{ type: 'send', socket, text: JSON.stringify(error) }];
    }
    this.#instances.send(client.owner, { type: 'message', socket: client.socketNumber, text });
    return [];
  }

  authorized(socket: C, verdict: Verdict, now: number): Effect<C>[] {
    const client = this.#clients.get(socket);
    if (client?.owner === undefined) return [];
    if (client.owner === LOCAL) return this.#route(this.#hub.authorized(socket, verdict, now));
    this.#instances.send(client.owner, { type: 'verdict', socket: client.socketNumber, verdict });
    return [];
  }

  refuse(
    socket: C,
    { code, reason, now }: { code: number; reason: string; now: number },
  ): Effect<C>[] {
    const client = this.#clients.get(socket);
    if (client?.owner === LOCAL) {
      return this.#route(this.#hub.refuse(socket, { code, reason, now }));
    }
    if (client === undefined) return [];

    this.#clients.delete(socket);
    this.#withdraw(client, { code, reason });
    return [{ type: 'close', socket, code, reason }];
  }

  unsent(socket: C, signal: SignalOrigin): Effect<C>[] {
    const client = this.#clients.get(socket);
    if (client?.owner === undefined) return [];
    if (client.owner === LOCAL) return this.#route(this.#hub.unsent(socket, signal));
    this.#instances.send(client.owner, { type: 'unsent', socket: client.socketNumber, signal });
    return [];
  }

  /** Removes members only from the rooms that this instance owns. */
  remove(who: Selector): Effect<C>[] {
    return this.#route(this.#hub.remove(who));
  }

  /** Removes members on all other instances. Rejects unless all of them confirm in time. */
  removeElsewhere(who: Selector): Promise<void> {
    return this.#instances.remove(who);
  }

  close(socket: C, code: number, now: number): Effect<C>[] {
    const client = this.#clients.get(socket);
    if (client === undefined) return [];
    this.#clients.delete(socket);
    if (client.owner === LOCAL) return this.#route(this.#hub.close(socket, code, now));
    this.#withdraw(client, { code });
    return [];
  }

  /** Also publishes a heartbeat. Call it once per second. */
  sweep(now: number): Effect<C>[] {
    this.#instances.heartbeat();
    return [...this.#route(this.#hub.sweep(now)), ...this.#migrate(now)];
  }

  shutdown(spreadMs: number): Effect<C>[] {
    this.#left = this.#instances.leave();
    // Skip remote sockets: their instances move them to the next owner.
    const effects: Effect<C>[] = this.#hub.shutdown(spreadMs).filter(isOwn);
    for (const { socket, owner } of this.#clients.values()) {
      if (owner !== LOCAL) effects.push(...requestReconnect(socket, spreadMs));
    }
    this.#clients.clear();
    return effects;
  }

  /** Registers the socket with its room's owner. If none is known yet, the next sweep retries. */
  #assignOwner(client: Client<C>, now: number): Effect<C>[] {
    const { socket, room, address, earlyHello } = client;
    // After `shutdown()`, use the local hub, which rejects every socket.
    client.owner = this.#left === undefined ? this.#instances.ownerOf(room) : LOCAL;
    client.revision = this.#instances.revision;
    if (client.owner === undefined) return [];

    if (client.owner === LOCAL) {
      client.isGreeted = true;
      return this.#route(this.#hub.open(socket, { room, address, earlyHello, now }));
    }

    this.#count += 1;
    client.socketNumber = this.#count;
    this.#numbered.set(this.#count, client);
    this.#instances.send(client.owner, {
      type: 'open',
      socket: this.#count,
      room,
      address,
      earlyHello,
    });
    return [];
  }

  /**
   * Migrates sockets whose room has a new owner. Clients that were already welcomed must reconnect.
   */
  #migrate(now: number): Effect<C>[] {
    const effects: Effect<C>[] = [];
    const welcomed: C[] = [];
    for (const client of [...this.#clients.values()]) {
      if (!this.#isMisplaced(client)) continue;
      if (client.isGreeted) {
        welcomed.push(client.socket);
      } else {
        this.#withdraw(client, { code: CLOSE.restart });
        effects.push(...this.#assignOwner(client, now));
      }
    }

    const spreadMs = spreadMsOf(welcomed.length);
    for (const socket of welcomed) {
      effects.push(
        ...this.close(socket, CLOSE.restart, now),
        ...requestReconnect(socket, spreadMs),
      );
    }
    return effects;
  }

  #isMisplaced(client: Client<C>): boolean {
    const { revision } = this.#instances;
    if (client.owner === undefined) return true;
    if (client.revision === revision) return false;
    client.revision = revision;
    return this.#instances.ownerOf(client.room) !== client.owner;
  }

  /** Notifies a remote owner that the socket closed. `reason` is set if this instance closed it. */
  #withdraw(
    { owner, socketNumber: socket }: Client<C>,
    why: { readonly code: number; readonly reason?: string },
  ): void {
    this.#numbered.delete(socket);
    if (owner !== undefined && owner !== LOCAL) {
      this.#instances.send(owner, { type: 'closed', socket, ...why });
    }
  }

  /** Returns the effects for local sockets and forwards the rest. */
  #route(effects: readonly Effect<C | string>[]): Effect<C>[] {
    const own: Effect<C>[] = [];
    for (const effect of effects) {
      if (isOwn(effect)) {
        own.push(effect);
      } else if (effect.type === 'send' && effect.signal && this.#instances.isBusy) {
        own.push(...this.#route(this.#hub.unsent(effect.socket, effect.signal)));
      } else {
        this.#remoteSockets.forward(effect as Effect<string>);
      }
      if (isOwn(effect) && effect.type === 'close') this.#clients.delete(effect.socket);
    }
    return own;
  }

  #receive(link: InstanceLink, message: SocketMessage): Effect<C>[] {
    const now = this.#options.now();
    const name = nameOf(link, message.socket);

    switch (message.type) {
      case 'open':
        this.#remoteSockets.add(link, message.socket);
        return this.#route(this.#hub.open(name, { ...message, now }));
      case 'message':
        return this.#route(this.#hub.message(name, message.text, now));
      case 'closed':
        this.#remoteSockets.remove(name);
        return this.#route(this.#end(name, message, now));
      case 'verdict':
        return this.#route(this.#hub.authorized(name, message.verdict, now));
      case 'unsent':
        return this.#route(this.#hub.unsent(name, message.signal));
      default:
        return this.#handleEffect(link, message);
    }
  }

  /** Handles a closed remote socket. `reason` is set if its instance closed it. */
  #end(
    name: string,
    { code, reason }: { readonly code: number; readonly reason?: string | undefined },
    now: number,
  ): Effect<C | string>[] {
    if (reason === undefined) return this.#hub.close(name, code, now);
    return this.#hub.refuse(name, { code, reason, now });
  }

  /** Maps an effect from a room's owner to the local socket. */
  #handleEffect(link: InstanceLink, effect: Effect<number>): Effect<C>[] {
    const client = this.#numbered.get(effect.socket);
    if (client?.owner !== link) return [];
    const { socket, socketNumber } = client;
    client.isGreeted = true;
    if (effect.type === 'close') {
      this.#numbered.delete(socketNumber);
      this.#clients.delete(socket);
    }
    return [{ ...effect, socket }];
  }

  /**
   * Handles a link reset: closes that instance's sockets and unassigns the local ones that it
   * owned.
   */
  #handleReset(link: InstanceLink): Effect<C>[] {
    for (const client of this.#clients.values()) {
      if (client.owner !== link) continue;
      this.#numbered.delete(client.socketNumber);
      client.owner = undefined;
    }
    const now = this.#options.now();
    // Remove them all first, or each close would send presence updates to the rest.
    const lost = this.#remoteSockets.removeAll(link);
    return lost.flatMap((name) => this.#route(this.#hub.close(name, CLOSE.goingAway, now)));
  }
}

const isOwn = <C extends object>(effect: Effect<C | string>): effect is Effect<C> =>
  typeof effect.socket !== 'string';

/**
 * Whether a message may be shed under load. Pings, which are short, and `hello` must get through.
 */
function isSheddable(text: string): boolean {
  const parsed = parseClientMessage(text);
  return text.length > SHORT_LENGTH && !('message' in parsed && parsed.message.type === 'hello');
}

const SHORT_LENGTH = 100;

/** Closes a socket and asks its client to reconnect to any instance. */
const requestReconnect = <C>(socket: C, spreadMs: number): Effect<C>[] => [
  { type: 'send', socket, text: JSON.stringify({ type: 'draining', spreadMs }) },
  { type: 'close', socket, ...closing('restart') },
];
