import { wake } from '../context.ts';
import { bestLink, isUsable, type Link, linksOf } from '../links/links.ts';
import { expedite, MAX_MISSES, timeoutOf } from '../links/pings.ts';
import { encode, MAX_DATA_BYTES } from '../wire/message.ts';
import type { Entry } from './entry.ts';
import { digestOf, entryOf } from './roster.ts';
import { routeTo, sendVia } from './router.ts';
import type { View } from './view.ts';

/** Makes the {@link Redelivery} of one machine. */
export type Redeliver = (view: View) => Redelivery;

/** The messages to one member that may not have arrived. */
interface Backlog {
  /** Keys of the links over which this node has sent them all. */
  route: string;
  /** In the order in which they were sent. */
  messages: { readonly number: number; readonly bytes: Uint8Array }[];
  sizeBytes: number;
  /** When to ask next whether they have arrived. */
  probeAt: number;
  /** Since when this node awaits the answer to that; `Infinity` when it awaits none. */
  awaitedSince: number;
}

/**
 * Keeps messages of the application until they have arrived. When this node changes to another link of the
 * member, it sends them again over that one, before any newer message, and the receiver drops those that it
 * already has (M14).
 *
 * To learn whether they have arrived, this node sends a ping behind them in the same lane, since every node
 * answers pings.
 */
export class Redelivery {
  readonly #view: View;
  readonly #backlogs = new Map<Entry, Backlog>();
  /** Numbers the messages to all members, so that no late answer counts for a later message. */
  #count = MIN_SEQUENCE;

  constructor(view: View) {
    this.#view = view;
  }

  /** This node is about to send a message over these links. */
  keep(bytes: Uint8Array, entry: Entry, links: Link[]): void {
    const backlog = this.#backlogs.get(entry) ?? begin(this.#view);
    this.#backlogs.set(entry, backlog);
    move(this.#view, entry.instance, backlog, links);
    const isFull = backlog.messages.length >= MAX_KEPT;
    if (isFull || backlog.sizeBytes + bytes.length > MAX_KEPT_BYTES) return;
    backlog.messages.push({ number: ++this.#count, bytes });
    backlog.sizeBytes += bytes.length;
  }

  /** The transport did not take a message. The application is told so, and may send it again itself. */
  refused(bytes: Uint8Array): void {
    for (const backlog of this.#backlogs.values()) {
      if (backlog.messages.at(-1)?.bytes !== bytes) continue;
      backlog.messages.pop();
      backlog.sizeBytes -= bytes.length;
    }
  }

  /** A member has answered a ping, either one of this class or a heartbeat. */
  answered(sequence: number, entry: Entry): void {
    const backlog = this.#backlogs.get(entry);
    if (!backlog || sequence < MIN_SEQUENCE) return;
    backlog.awaitedSince = Infinity;
    backlog.messages = backlog.messages.filter(({ number }) => number > sequence);
    backlog.sizeBytes = backlog.messages.reduce((sum, { bytes }) => sum + bytes.length, 0);
  }

  poll(): void {
    const view = this.#view;
    // After so long a pause the others have evicted this node (M5).
    if (view.stall.gapMs > view.options.detection.suspicionMs) this.#backlogs.clear();
    for (const [entry, backlog] of this.#backlogs) {
      const isDone = backlog.messages.length === 0 || entryOf(view, entry.instance) !== entry;
      if (isDone) this.#backlogs.delete(entry);
      else pollBacklog(view, entry.instance, backlog, this.#count);
    }
  }
}

function begin(view: View): Backlog {
  const probeAt = view.now + PROBE_INTERVAL_MS;
  wake(view, probeAt);
  return { route: '', messages: [], sizeBytes: 0, probeAt, awaitedSince: Infinity };
}

function pollBacklog(view: View, to: string, backlog: Backlog, sequence: number): void {
  abandonSlowLink(view, to, backlog);
  const links = routeTo(view, to);
  // The next link that comes up wakes the machine.
  if (links.length === 0) return;
  move(view, to, backlog, links);
  if (view.now >= backlog.probeAt) {
    backlog.probeAt = view.now + PROBE_INTERVAL_MS;
    backlog.awaitedSince = Math.min(backlog.awaitedSince, view.now);
    sendVia(view, encode({ type: 'ping', sequence, digest: digestOf(view) }), to, links, 'data');
  }
  wake(view, backlog.probeAt);
}

/**
 * If the member has another link, this node leaves one that does not answer in time, until it answers a
 * heartbeat. Otherwise three heartbeats would have to be missed first. With many bytes under way the node
 * does wait for that, since the answer comes only after those bytes.
 */
function abandonSlowLink(view: View, to: string, { awaitedSince, sizeBytes }: Backlog): void {
  const link = bestLink(view, to);
  if (!link || view.now < awaitedSince + timeoutOf(link) || sizeBytes > MAX_FAST_FAILOVER_BYTES)
    return;
  if (linksOf(view, to).filter(isUsable).length < 2) return;
  link.misses = MAX_MISSES;
  expedite(link, view.now);
  wake(view);
}

/** Sends all kept messages over these links, unless this node has done so already. */
function move(view: View, to: string, backlog: Backlog, links: Link[]): void {
  const route = links.map(({ peer }) => peer).join();
  if (backlog.route === route) return;
  backlog.route = route;
  backlog.awaitedSince = Infinity;
  for (const { bytes } of backlog.messages) sendVia(view, bytes, to, links, 'data');
}

/** These pings have numbers from here on; heartbeats count from 1, and never get so far. */
const MIN_SEQUENCE = 2 ** 40;
/** Ten small messages a second, while the application sends any. */
const PROBE_INTERVAL_MS = 100;
/** For each member: room for the largest message and its header. As much fits into an idle link. */
const MAX_KEPT_BYTES = MAX_DATA_BYTES + 1024;
/** Bounds the memory when messages are tiny. */
const MAX_KEPT = 65_536;
/** If the link was only slow, this node sends so much twice for nothing: half a second at 1 Mbit/s. */
const MAX_FAST_FAILOVER_BYTES = 64 * 1024;
