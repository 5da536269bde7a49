import { type Member, SERVER_ID } from '../../base/member.ts';
import { PRESENCE_CHANNEL } from '../../node/channel.ts';
import { type Engine, hasEnded } from '../../node/engine.ts';
import { type JsonObject, sizeOf } from '../replicated/value/json.ts';
import { encode, type Message } from './protocol.ts';

interface Recipient {
  sentVersion: number;
  sentAt: number;
  acknowledgedVersion: number;
  /** When an acknowledgment was last requested, and how many requests in a row are unanswered. */
  askedAt: number;
  unanswered: number;
  /** When the oldest of those was sent. */
  awaitedSince: number;
}

/**
 * Sends this page's latest value to every other page, in turns, until each has acknowledged it (P2, P3).
 *
 * Only about one message a second asks for an acknowledgment. That repairs the loss of a final value,
 * which no later message would reveal, and stops the stream to a page that has fallen behind.
 */
export class Publisher {
  readonly #engine: Engine;
  readonly #recipients = new Map<string, Recipient>();
  #latest: { version: number; user: string; value: JsonObject } | null = null;
  /** The time up to which earlier messages have used this page's share of the network. */
  #spentUntil = -Infinity;
  /** The newest request that has been answered. One slow page does not count, because others answer first. */
  #newestReply = { askedAt: -Infinity, rttMs: 0 };
  #tickedAt = -Infinity;
  #isScheduled = false;

  constructor(engine: Engine) {
    this.#engine = engine;
  }

  publish(user: string, value: JsonObject): void {
    this.#latest = { version: (this.#latest?.version ?? 0) + 1, user, value };
    this.schedule();
  }

  onAcknowledged({ instance }: Member, version: number): void {
    const recipient = this.#recipients.get(instance);
    if (!recipient) return;
    const askedAt = recipient.awaitedSince;
    if (askedAt > this.#newestReply.askedAt)
      this.#newestReply = { askedAt, rttMs: this.#engine.host.now() - askedAt };
    Object.assign(recipient, { acknowledgedVersion: version, unanswered: 0 });
  }

  /** A member that returns is sent the value again, without the backoff of its absence. */
  forget({ instance }: Member): void {
    this.#recipients.delete(instance);
  }

  schedule(): void {
    if (this.#isScheduled || !this.#latest) return;
    const { host } = this.#engine;
    const delayMs = this.#tickedAt + TICK_MS - host.now();
    this.#isScheduled = true;
    if (delayMs > 0) host.timer(() => this.#tick(), Math.ceil(delayMs));
    else host.nextTask(() => this.#tick());
  }

  #tick(): void {
    const latest = this.#latest;
    const { host, members, state } = this.#engine;
    this.#isScheduled = false;
    if (!latest || hasEnded(state)) return;
    const now = host.now();
    this.#tickedAt = now;
    // With less credit than two ticks, a round that asks for acknowledgments would skip some pages.
    this.#spentUntil = Math.max(this.#spentUntil, now - 2 * TICK_MS);
    const pages = members.filter(isOtherPage);
    const costOf = (page: Member) => costMs(page, pages.length + 1, sizeOf(latest.value));
    const roundMs = pages.reduce((sum, page) => sum + costOf(page), 0);
    const behind = pages
      .map((page) => ({ page, recipient: this.#recipientOf(page) }))
      .filter(({ recipient }) => recipient.acknowledgedVersion < latest.version)
      .sort((a, b) => a.recipient.sentAt - b.recipient.sentAt || 0);
    for (const { page, recipient } of behind) {
      if (this.#spentUntil > now) break;
      const wantsAck = now >= recipient.askedAt + ackIntervalMs(roundMs, recipient.unanswered);
      const isNews = recipient.sentVersion < latest.version && recipient.unanswered <= 1;
      // The first value does not wait, or a guest behind a firewall would have no name for 10 s.
      const mustWait = recipient.sentVersion > 0 && this.#awaitsLink(page, pages.length);
      if (!(wantsAck || isNews) || mustWait) continue;
      if (wantsAck && recipient.unanswered === 0) recipient.awaitedSince = now;
      if (wantsAck)
        Object.assign(recipient, { askedAt: now, unanswered: recipient.unanswered + 1 });
      Object.assign(recipient, { sentAt: now, sentVersion: latest.version });
      this.#spentUntil += costOf(page) * (wantsAck ? 2 : 1) * slowdown(this.#newestReply.rttMs);
      send(this.#engine, page, { type: 'value', ...latest, wantsAck });
    }
    if (behind.length > 0) this.schedule();
  }

  #recipientOf({ instance }: Member): Recipient {
    const recipient = this.#recipients.get(instance) ?? { ...NEWCOMER };
    this.#recipients.set(instance, recipient);
    return recipient;
  }

  /** Guests who arrive together would all send through their host, while it is busy connecting to them. */
  #awaitsLink({ instance }: Member, pageCount: number): boolean {
    const { topology } = this.#engine;
    return pageCount >= CROWD && topology.kind === 'devices' && topology.isConnecting(instance);
  }
}

export const isOtherPage = ({ id, link, status }: Member): boolean =>
  link !== 'self' && status === 'alive' && id !== SERVER_ID;

export function send(engine: Engine, to: Member, message: Message): void {
  const data = encode(message);
  engine.send({ channel: PRESENCE_CHANNEL, to: to.id, data, epoch: 0, isDisposable: true });
}

/** How much of this page's time a message uses. All pages may share one relay, such as the room's server. */
function costMs({ link }: Member, pageCount: number, bytes: number): number {
  const share = link === 'direct' ? Infinity : RELAYED_PER_SECOND / pageCount;
  return (1000 / Math.min(SENT_PER_SECOND, share)) * Math.max(1, bytes / 1024);
}

/** Late replies mean that queues are growing. On crowded Wi-Fi, cursors would push out heartbeats and actions. */
function slowdown(rttMs: number): number {
  return Math.min(Math.max(1, (rttMs / CONGESTED_RTT_MS) ** 2), 16);
}

/** At least four rounds, so that acknowledgments remain a small part of the traffic. */
function ackIntervalMs(roundMs: number, unanswered: number): number {
  return Math.max(4 * roundMs, 1000 * Math.min(2 ** Math.max(0, unanswered - 1), 8));
}

const NEWCOMER: Recipient = {
  sentVersion: 0,
  sentAt: -Infinity,
  acknowledgedVersion: 0,
  askedAt: -Infinity,
  unanswered: 0,
  awaitedSince: -Infinity,
};
const TICK_MS = 50;
/** Every page then also receives about this many, which a slow phone can. Eight pages get the full rate. */
const SENT_PER_SECOND = 160;
const RELAYED_PER_SECOND = 480;
const CONGESTED_RTT_MS = 300;
const CROWD = 9;
