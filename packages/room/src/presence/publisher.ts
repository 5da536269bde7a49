import type { Member } from '@doyen/core';
import { type Engine, hasEnded, PRESENCE_CHANNEL, SERVER_ID } from '@doyen/core/internal';
import { encode, type Frame, MAX_EXCEPTED_PAGES, type Message, type Update } from './protocol.ts';
import { Recipient } from './recipient.ts';

/**
 * Sends this page's value to the pages that it has a link to, and once to the hub for all others
 * (P5). As the hub, it passes their values on. Each tick, members take turns at one frame each,
 * while a budget lasts (P3).
 */
export class Publisher {
  readonly #engine: Engine;
  /** By instance. */
  readonly #recipients = new Map<string, Recipient>();
  /** The values that other pages have asked this node to pass on, by instance. */
  readonly #passedOn = new Map<string, { update: Update; except: readonly string[] }>();
  /** The members that have not opened presence, and so would pass nothing on. */
  readonly #absent = new Set<string>();
  #own: Update | undefined;
  /** The hub that passes on this page's value, and the pages that it need not send it to. */
  #route: { readonly hub: Member; readonly except: readonly string[] } | undefined;
  #requestCount = 0;
  /** The time up to which earlier frames have used this node's share of the network. */
  #spentUntil = -Infinity;
  /**
   * The newest request that has been answered. One slow page does not count, because others answer
   * first.
   */
  #newestReply = { askedAt: -Infinity, rttMs: 0 };
  #tickedAt = -Infinity;
  #timer: { readonly at: number; readonly cancel: () => void } | undefined;
  #isTickQueued = false;

  constructor(engine: Engine) {
    this.#engine = engine;
  }

  publish(update: Update): void {
    this.#own = update;
    this.schedule();
  }

  passOn(update: Update, except: readonly string[]): void {
    this.#passedOn.set(update[0], { update, except });
    this.schedule();
  }

  withdraw(instance: string): void {
    this.#passedOn.delete(instance);
    for (const recipient of this.#recipients.values()) recipient.forget(instance);
  }

  onAcknowledged({ instance }: Member, requestId: number): void {
    const askedAt = this.#recipients.get(instance)?.onAcknowledged(requestId);
    if (askedAt === undefined) return;
    if (askedAt > this.#newestReply.askedAt) {
      this.#newestReply = { askedAt, rttMs: this.#engine.platform.now() - askedAt };
    }
    this.schedule();
  }

  setAbsent({ instance }: Member, isAbsent: boolean): void {
    if (isAbsent === this.#absent.has(instance)) return;
    if (isAbsent) this.#absent.add(instance);
    else this.#absent.delete(instance);
    this.schedule();
  }

  /** A member that returns is sent everything again, without the backoff of its absence. */
  forget({ instance }: Member): void {
    this.#recipients.delete(instance);
    this.#absent.delete(instance);
  }

  /** Runs a tick at `dueAt`, or as soon after that as the last tick allows. */
  schedule(dueAt = -Infinity): void {
    const { platform, state } = this.#engine;
    if (hasEnded(state)) {
      this.#timer?.cancel();
      return;
    }
    if (this.#isTickQueued || (!this.#own && this.#passedOn.size === 0)) return;

    const at = Math.max(dueAt, this.#tickedAt + TICK_MS);
    const delayMs = at - platform.now();
    // An overdue timer is not waited for, or a host in a hidden tab would pass values on once a
    // second.
    if (delayMs > 0 && at >= (this.#timer?.at ?? Infinity)) return;

    this.#timer?.cancel();
    this.#isTickQueued = delayMs <= 0;
    if (this.#isTickQueued) platform.nextTask(() => this.#tick());
    else this.#timer = { at, cancel: platform.timer(() => this.#tick(), Math.ceil(delayMs)) };
  }

  /** The server, or else the host. If neither can pass values on, the first member that can. */
  get hub(): Member | undefined {
    const { members, leader } = this.#engine;
    const able = members.filter(
      ({ instance, status }) => status === 'alive' && !this.#absent.has(instance),
    );
    return (
      able.find(isServer) ?? able.find(({ instance }) => instance === leader?.instance) ?? able[0]
    );
  }

  #tick(): void {
    const { platform, members, state } = this.#engine;
    this.#isTickQueued = false;
    this.#timer = undefined;
    if (hasEnded(state)) return;

    const now = platform.now();
    this.#tickedAt = now;
    // With less credit than two ticks, a round that asks for acknowledgments would skip some pages.
    this.#spentUntil = Math.max(this.#spentUntil, now - 2 * TICK_MS);

    const { hub } = this;
    this.#chooseRoute(hub);
    const turns = members
      .filter((member) => isOtherPage(member) || member === this.#route?.hub)
      .map((member) => ({ member, recipient: this.#recipientOf(member) }))
      .sort((a, b) => a.recipient.sentAt - b.recipient.sentAt || 0);
    const instances = new Set(members.map(({ instance }) => instance));

    let dueAt = Infinity;
    for (const { member, recipient } of turns) {
      if (this.#spentUntil > now) {
        this.schedule();
        return;
      }

      const latest = this.#updatesFor(member, hub, instances);
      if (recipient.dueAt(latest) <= now) {
        this.#sendFrame(member, recipient.takeFrame(latest, now, ++this.#requestCount), hub);
      }
      dueAt = Math.min(dueAt, recipient.dueAt(latest));
    }

    if (dueAt < Infinity) this.schedule(dueAt);
  }

  #chooseRoute(hub: Member | undefined): void {
    const pages = this.#engine.members.filter(isOtherPage);
    const linked = pages.filter(isLinked).map(({ instance }) => instance);
    const isNeeded = this.#own && hub && hub.link !== 'self' && linked.length < pages.length;
    const before = this.#route;
    const route = isNeeded ? { hub, except: linked.slice(0, MAX_EXCEPTED_PAGES) } : undefined;
    this.#route = route;

    const isSameHub = before?.hub.instance === route?.hub.instance;
    // A former hub would greet every latecomer with a stale value.
    if (before && !isSameHub) send(this.#engine, before.hub, { type: 'withdraw' });
    // The hub may have acknowledged the value already, but not that more pages now depend on it.
    const hasLostLink = before?.except.some((instance) => !linked.includes(instance));
    if (route && (!isSameHub || hasLostLink)) this.#recipients.delete(route.hub.instance);
  }

  #updatesFor(member: Member, hub: Member | undefined, instances: ReadonlySet<string>): Update[] {
    const isHub = hub?.link === 'self';
    const getsOwn = isHub || isLinked(member) || member === this.#route?.hub;
    const updates = this.#own && getsOwn ? [this.#own] : [];
    // Pages would refuse the whole frame, with this page's own value (P6).
    if (!isHub && isServer(hub)) return updates;
    for (const [instance, { update, except }] of this.#passedOn) {
      const isWanted = instance !== member.instance && !except.includes(member.instance);
      if (isWanted && instances.has(instance)) updates.push(update);
    }
    return updates;
  }

  #sendFrame(to: Member, frame: Frame, hub: Member | undefined): void {
    const except = to === this.#route?.hub ? this.#route.except : undefined;
    const kib = send(this.#engine, to, { ...frame, except }) / 1024;
    const messageCount = frame.request ? 2 : 1;

    // A server is not slowed by late replies. Its visitors share no network, so one's delay says
    // nothing of the others'.
    if (hub?.link === 'self' && isServer(hub)) {
      this.#spentUntil += (1000 / SERVER_PER_SECOND) * Math.max(messageCount, kib / SERVER_KIB);
      return;
    }

    // A value for the hub counts once for each page that it reaches, so the hub's load does not
    // grow with the room.
    const reach = except ? this.#engine.members.filter(isUnlinkedPage).length : 1;
    const costMs = (1000 * reach) / (isServer(to) ? SERVER_PER_SECOND : PAGE_PER_SECOND);
    this.#spentUntil += costMs * Math.max(messageCount, kib) * slowdown(this.#newestReply.rttMs);
  }

  #recipientOf({ instance }: Member): Recipient {
    const recipient = this.#recipients.get(instance) ?? new Recipient();
    this.#recipients.set(instance, recipient);
    return recipient;
  }
}

export const isServer = (member: Member | undefined): boolean => member?.id === SERVER_ID;

export const isOtherPage = (member: Member): boolean =>
  member.link !== 'self' && member.status === 'alive' && !isServer(member);

export const isLinked = ({ link }: Member): boolean => link === 'direct';

const isUnlinkedPage = (member: Member): boolean => isOtherPage(member) && !isLinked(member);

/** Returns the message's size in bytes. */
export function send(engine: Engine, to: Member, message: Message): number {
  const data = encode(message);
  const { id, instance } = to;
  engine.send({ channel: PRESENCE_CHANNEL, to: id, instance, data, epoch: 0, isDisposable: true });
  return data.length;
}

/**
 * Late replies mean that queues are growing. On crowded Wi-Fi, cursors would push out heartbeats
 * and actions.
 */
function slowdown(rttMs: number): number {
  return Math.min(Math.max(1, (rttMs / CONGESTED_RTT_MS) ** 2), 16);
}

const TICK_MS = 50;
/**
 * Messages of up to 1 KiB. Every page then also receives about this many, which a slow phone can.
 * Eight pages get the full rate.
 */
const PAGE_PER_SECOND = 160;
/**
 * With heartbeats and acknowledgments, this stays below the 1,000 a second that a Durable Object is
 * designed for.
 */
const SERVER_PER_SECOND = 720;
/** How much a server sends for the cost of one message. */
const SERVER_KIB = 4;
const CONGESTED_RTT_MS = 300;
