import {
  type Effect,
  Hub,
  type HubMetrics,
  type HubOptions,
  type Removal,
  type SignalOrigin,
  type Verdict,
} from '../hub/hub.ts';
import { spreadMsOf } from '../hub/spread.ts';
import { Traffic, UNSENT_RETRY_MS } from '../hub/traffic.ts';
import { parseClientMessage, refOf } from '../protocol/client-messages.ts';
import { closing } from '../protocol/closing.ts';
import { byteLength, CLOSE } from '../protocol/protocol.ts';
import type { Backplane } from './backplane.ts';
import { Guests, nameOf } from './guests.ts';
import { HERE, Instances, type Link } from './instances.ts';
import { checkSharedLimits, type SocketMessage } from './messages.ts';

/** What a shared hub needs, besides the options of a `Hub`. */
export interface SharedHubOptions<C> extends HubOptions {
  readonly backplane: Backplane;
  /** The clock of the host. */
  readonly now: () => number;
  /** Carries out effects that come from other instances, and not from a call of the host. */
  readonly apply: (effects: readonly Effect<C>[]) => void;
  readonly onError: (error: unknown) => void;
}

/** A socket of this host, whose room may be held by another instance. */
interface Client<C> {
  readonly socket: C;
  readonly room: string;
  readonly address: string;
  readonly traffic: Traffic;
  owner: Link | typeof HERE | undefined;
  /** The `revision` of the instances when this one last looked for the owner. */
  revision: number;
  /** The owner knows the socket by this number. The next owner gets another number. */
  socketNumber: number;
  isGreeted: boolean;
}

/**
 * A hub for one instance of several. Each room is held by the hub of one instance, its owner; sockets at
 * other instances reach it over a backplane, which carries the calls and the effects of that hub. A method does the same
 * as that of `Hub` with its name, unless its comment says more.
 */
export class SharedHub<C extends object> {
  readonly #options: SharedHubOptions<C>;
  readonly #instances: Instances;
  readonly #hub: Hub<C | string>;
  readonly #clients = new Map<C, Client<C>>();
  readonly #numbered = new Map<number, Client<C>>();
  readonly #guests: Guests;
  #count = 0;
  #left: Promise<void> | undefined;

  /** @throws RangeError naming a limit that allows more than a backplane can carry. */
  constructor(options: SharedHubOptions<C>) {
    checkSharedLimits(options.limits);
    this.#options = options;
    this.#hub = new Hub(options);
    this.#instances = new Instances({
      ...options,
      onMessage: (link, message) => this.#options.apply(this.#receive(link, message)),
      onBreak: (link) => this.#options.apply(this.#break(link)),
      onRemove: (who) => this.#options.apply(this.remove(who)),
    });
    this.#guests = new Guests((link, news) => this.#instances.send(link, news));
  }

  /** Counts of the rooms that this instance holds, including their sockets at other instances. */
  metrics(): HubMetrics {
    return this.#hub.metrics();
  }

  /** Always false: an instance without sockets still tells that it lives, and holds rooms for others. */
  get isEmpty(): boolean {
    return false;
  }

  /** Why this instance cannot serve all rooms, if so. */
  get problem(): string | undefined {
    return this.#instances.problem;
  }

  /** How many instances share the rooms, this one included. */
  get instances(): number {
    return this.#instances.count;
  }

  /** After `shutdown()`: resolves when the broker has taken the message for the others, or after 1 s. */
  get left(): Promise<void> | undefined {
    return this.#left;
  }

  /** When another instance holds the room, the client gets its welcome later. */
  open(
    socket: C,
    { room, address, now }: { room: string; address: string; now: number },
  ): Effect<C>[] {
    const traffic = new Traffic(this.#options.limits, now);
    const place = { owner: undefined, revision: 0, socketNumber: 0, isGreeted: false };
    const client = { socket, room, address, traffic, ...place };
    this.#clients.set(socket, client);
    return this.#place(client, now);
  }

  message(socket: C, text: string, now: number): Effect<C>[] {
    const client = this.#clients.get(socket);
    // The socket has no owner: its client has to wait for the welcome, or the next sweep closes the socket.
    if (client?.owner === undefined) return [];
    if (client.owner === HERE) return this.#carry(this.#hub.message(socket, text, now));
    // The owner limits its clients too, but the broker would have to carry a flood to it.
    const rateMs = client.traffic.take(byteLength(text), now);
    if (client.traffic.isFlooded) return this.refuse(socket, { ...closing('flood'), now });
    const retryMs = rateMs || (this.#instances.isBusy && mayWait(text) ? UNSENT_RETRY_MS : 0);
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
    if (client.owner === HERE) return this.#carry(this.#hub.authorized(socket, verdict, now));
    this.#instances.send(client.owner, { type: 'verdict', socket: client.socketNumber, verdict });
    return [];
  }

  refuse(
    socket: C,
    { code, reason, now }: { code: number; reason: string; now: number },
  ): Effect<C>[] {
    const client = this.#clients.get(socket);
    if (client?.owner === HERE) return this.#carry(this.#hub.refuse(socket, { code, reason, now }));
    if (client === undefined) return [];
    this.#clients.delete(socket);
    this.#withdraw(client, { code, reason });
    return [{ type: 'close', socket, code, reason }];
  }

  unsent(socket: C, signal: SignalOrigin): Effect<C>[] {
    const client = this.#clients.get(socket);
    if (client?.owner === undefined) return [];
    if (client.owner === HERE) return this.#carry(this.#hub.unsent(socket, signal));
    this.#instances.send(client.owner, { type: 'unsent', socket: client.socketNumber, signal });
    return [];
  }

  /** Removes members only from the rooms that this instance holds. */
  remove(who: Removal): Effect<C>[] {
    return this.#carry(this.#hub.remove(who));
  }

  /** Has all other instances do the same. Rejects unless all of them confirm in time. */
  removeElsewhere(who: Removal): Promise<void> {
    return this.#instances.remove(who);
  }

  close(socket: C, code: number, now: number): Effect<C>[] {
    const client = this.#clients.get(socket);
    if (client === undefined) return [];
    this.#clients.delete(socket);
    if (client.owner === HERE) return this.#carry(this.#hub.close(socket, code, now));
    this.#withdraw(client, { code });
    return [];
  }

  /** Also tells the other instances that this one lives. The host calls it once a second. */
  sweep(now: number): Effect<C>[] {
    this.#instances.beat();
    return [...this.#carry(this.#hub.sweep(now)), ...this.#move(now)];
  }

  shutdown(spreadMs: number): Effect<C>[] {
    this.#left = this.#instances.leave();
    // Sockets at other instances get no effects: those instances move them to the next owner.
    const effects: Effect<C>[] = this.#hub.shutdown(spreadMs).filter(isOwn);
    for (const { socket, owner } of this.#clients.values())
      if (owner !== HERE) effects.push(...sendAway(socket, spreadMs));
    this.#clients.clear();
    return effects;
  }

  /** Opens the socket at the owner of its room. While no owner is known, it waits for the next sweep. */
  #place(client: Client<C>, now: number): Effect<C>[] {
    const { socket, room, address } = client;
    // After `shutdown()` the hub of this instance answers, as it refuses every socket.
    client.owner = this.#left === undefined ? this.#instances.ownerOf(room) : HERE;
    client.revision = this.#instances.revision;
    if (client.owner === undefined) return [];
    if (client.owner === HERE) {
      client.isGreeted = true;
      return this.#carry(this.#hub.open(socket, { room, address, now }));
    }
    this.#count += 1;
    client.socketNumber = this.#count;
    this.#numbered.set(this.#count, client);
    this.#instances.send(client.owner, { type: 'open', socket: this.#count, room, address });
    return [];
  }

  /** Moves sockets whose rooms have another owner now. A client that has its welcome has to connect again. */
  #move(now: number): Effect<C>[] {
    const effects: Effect<C>[] = [];
    const welcomed: C[] = [];
    for (const client of [...this.#clients.values()]) {
      if (!this.#isMisplaced(client)) continue;
      if (client.isGreeted) welcomed.push(client.socket);
      else {
        this.#withdraw(client, { code: CLOSE.restart });
        effects.push(...this.#place(client, now));
      }
    }
    const spreadMs = spreadMsOf(welcomed.length);
    for (const socket of welcomed)
      effects.push(...this.close(socket, CLOSE.restart, now), ...sendAway(socket, spreadMs));
    return effects;
  }

  #isMisplaced(client: Client<C>): boolean {
    const { revision } = this.#instances;
    if (client.owner === undefined) return true;
    if (client.revision === revision) return false;
    client.revision = revision;
    return this.#instances.ownerOf(client.room) !== client.owner;
  }

  /** Tells the owner, if that is another instance, that the socket has gone. `reason`: this instance closed it. */
  #withdraw(
    { owner, socketNumber: socket }: Client<C>,
    why: { readonly code: number; readonly reason?: string },
  ): void {
    this.#numbered.delete(socket);
    if (owner !== undefined && owner !== HERE)
      this.#instances.send(owner, { type: 'closed', socket, ...why });
  }

  /** Gives the effects for sockets of this host, and sends all others to the instances of their sockets. */
  #carry(effects: readonly Effect<C | string>[]): Effect<C>[] {
    const own: Effect<C>[] = [];
    for (const effect of effects) {
      if (isOwn(effect)) own.push(effect);
      else if (effect.type === 'send' && effect.signal && this.#instances.isBusy)
        own.push(...this.#carry(this.#hub.unsent(effect.socket, effect.signal)));
      else this.#guests.tell(effect as Effect<string>);
      if (isOwn(effect) && effect.type === 'close') this.#clients.delete(effect.socket);
    }
    return own;
  }

  #receive(link: Link, message: SocketMessage): Effect<C>[] {
    const now = this.#options.now();
    const name = nameOf(link, message.socket);
    switch (message.type) {
      case 'open':
        this.#guests.add(link, message.socket);
        return this.#carry(this.#hub.open(name, { ...message, now }));
      case 'message':
        return this.#carry(this.#hub.message(name, message.text, now));
      case 'closed':
        this.#guests.remove(name);
        return this.#carry(this.#end(name, message, now));
      case 'verdict':
        return this.#carry(this.#hub.authorized(name, message.verdict, now));
      case 'unsent':
        return this.#carry(this.#hub.unsent(name, message.signal));
      default:
        return this.#obey(link, message);
    }
  }

  /** A socket at another instance has gone. `reason`: that instance closed it. */
  #end(
    name: string,
    { code, reason }: { readonly code: number; readonly reason?: string | undefined },
    now: number,
  ): Effect<C | string>[] {
    if (reason === undefined) return this.#hub.close(name, code, now);
    return this.#hub.refuse(name, { code, reason, now });
  }

  /** Does what the owner of a room wants done with a socket of this host. */
  #obey(link: Link, effect: Effect<number>): Effect<C>[] {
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

  /** A link begins anew: the hub closes that instance's sockets, and sockets that it owned need an owner. */
  #break(link: Link): Effect<C>[] {
    for (const client of this.#clients.values()) {
      if (client.owner !== link) continue;
      this.#numbered.delete(client.socketNumber);
      client.owner = undefined;
    }
    const now = this.#options.now();
    // Forgets all of them first: for each one that closes, the hub would send news to those still there.
    const lost = this.#guests.removeAll(link);
    return lost.flatMap((name) => this.#carry(this.#hub.close(name, CLOSE.goingAway, now)));
  }
}

const isOwn = <C extends object>(effect: Effect<C | string>): effect is Effect<C> =>
  typeof effect.socket !== 'string';

/** Whether a client can send this again later. Pings are short, and only one `hello` of a socket is taken. */
function mayWait(text: string): boolean {
  const parsed = parseClientMessage(text);
  return text.length > SHORT_LENGTH && !('message' in parsed && parsed.message.type === 'hello');
}

const SHORT_LENGTH = 100;

/** Closes a socket and tells its client to connect again, to any instance. */
const sendAway = <C>(socket: C, spreadMs: number): Effect<C>[] => [
  { type: 'send', socket, text: JSON.stringify({ type: 'draining', spreadMs }) },
  { type: 'close', socket, ...closing('restart') },
];
