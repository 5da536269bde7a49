import { DEFAULT_JOIN_GRACE_MS } from '../../base/waits.ts';
import { openChannel, type PageChannel } from '../../platform/denied-storage.ts';
import { hold, LockNames, type Locks, whenFree } from '../../platform/locks.ts';
import { nextTask } from '../../platform/next-task.ts';
import { isBrowser, nodeLocks } from '../../platform/runtime.ts';
import type { SiblingState, Siblings } from '../siblings.ts';
import type { Lane, SendResult, TransportHandler } from '../transport.ts';
import { HeadCount } from './head-count.ts';
import { Link, type LinkOwner } from './link.ts';
import { type HereMessage, isHere } from './message.ts';

export interface LinksOptions {
  /** The prefix for channel and lock names. */
  readonly root: string;
  readonly id: string;
  readonly instance: string;
  /** How many times this instance has opened its links. Makes each seat unique. */
  readonly number: number;
  readonly maxLinks: number;
  readonly BroadcastChannel: typeof BroadcastChannel;
  /** `null` if Web Locks are unavailable. */
  readonly locks: Locks | null;
  readonly handler: TransportHandler;
  /** Is notified whenever `stateOf()` may have changed. */
  readonly siblings: Siblings;
  /** Returns a new, unique link key. */
  mintKey(): string;
  /** Called if another page steals this seat's lock. */
  lost(): void;
}

/**
 * Links this node to all cluster members in the same browser.
 *
 * A seat is an endpoint name with its own Web Lock. A node takes a new seat each time it opens its
 * links, because peers treat a released lock as proof that the old seat is dead.
 */
export class Links implements LinkOwner {
  readonly id: string;
  readonly #seat: string;
  readonly handler: TransportHandler;
  readonly #options: LinksOptions;
  readonly #names: LockNames;
  /** By seat. */
  readonly #links = new Map<string, Link>();
  readonly #byKey = new Map<string, Link>();
  #lobby: PageChannel | null = null;
  #locks: Locks | null;
  #release: (() => void) | null = null;
  #headCount: HeadCount | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #pending = -1;
  #isSettled = false;
  #problem = '';
  #isFull = false;
  #isClosed = false;

  constructor(options: LinksOptions) {
    this.#options = options;
    this.id = options.id;
    this.#seat = `${options.instance}/${options.number}`;
    this.handler = options.handler;
    this.#locks = options.locks;
    this.#names = new LockNames(options.root);
    void this.#open();
  }

  get isHeld(): boolean {
    return this.#release !== null;
  }

  /** Keys of the links that are up. */
  get keys(): readonly string[] {
    return [...this.#byKey.keys()];
  }

  stateOf(instance: string): SiblingState | undefined {
    const links = [...this.#links.values()].filter(({ seat }) => instanceOf(seat) === instance);
    if (links.some(({ key }) => key !== null)) return 'linked';
    return links.some(({ isPending }) => isPending) ? 'linking' : undefined;
  }

  send(key: string, bytes: Uint8Array, lane: Lane): SendResult {
    return this.#byKey.get(key)?.send(bytes, lane) ?? 'dropped';
  }

  /**
   * Closes all links synchronously, since the page may be unloading. Does not notify the handler.
   */
  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);

    for (const link of this.#links.values()) link.close();
    this.#links.clear();
    this.#byKey.clear();
    this.#lobby?.close();
    this.#lobby = null;

    // Release the lock last, so that the goodbyes are sent before peers see it freed.
    this.#release?.();
    this.#release = null;
    this.#headCount?.close();
  }

  bind(link: Link): string {
    const key = this.#options.mintKey();
    if (link.key !== null) this.#byKey.delete(link.key);
    this.#byKey.set(key, link);
    return key;
  }

  openChannel(seat: string): PageChannel {
    // Both ends derive the same name, which is unique to the pair.
    const ends = [this.#seat, seat].sort().map(encodeURIComponent);
    return this.#channel(`link/${ends.join('/')}`);
  }

  whenFree(seat: string, signal: AbortSignal, free: () => void): boolean {
    if (this.#locks) whenFree(this.#locks, this.#names.of(seat), signal, free);
    return this.#locks !== null;
  }

  announce(to?: string): void {
    const here: HereMessage = { type: 'here', seat: this.#seat, isHeld: this.isHeld, to };
    this.#lobby?.postMessage(here);
  }

  changed(link: Link): void {
    if (this.#isClosed) return;
    if (link.isClosed) this.#forget(link);
    this.#options.siblings.changed();
    if (this.#isSettled) this.#reportDiscovery();
  }

  #forget(link: Link): void {
    this.#links.delete(link.seat);
    if (link.key !== null) this.#byKey.delete(link.key);
    if (!this.#isFull) return;
    // Invite nodes that were turned away at the link limit.
    this.#isFull = false;
    this.announce();
  }

  async #open(): Promise<void> {
    await this.#takeLock();
    if (this.#isClosed) return;
    this.#lobby = this.#channel('lobby');
    this.#lobby.onmessage = ({ data }) => this.#onAnnouncement(data);
    this.announce();
    await this.#discover();
  }

  /** Must run before announcing, because peers immediately start waiting on this lock. */
  async #takeLock(): Promise<void> {
    if (!this.#locks) return;
    const lost = () => this.#isClosed || this.#options.lost();
    try {
      const release = await hold(this.#locks, this.#names.of(this.#seat), lost);
      if (this.#isClosed) release();
      else this.#release = release;
    } catch (error) {
      this.#locks = null;
      this.#problem = `The lock request failed: ${String(error)}.`;
    }
  }

  /** Discovers peers by their locks, so that a lone node does not wait for a timeout. */
  async #discover(): Promise<void> {
    if (!this.#locks) return this.#listen();
    try {
      for (const seat of await this.#names.holders(this.#locks)) this.#addLink(seat, true);
      this.#settle();
    } catch {
      await this.#listen();
    }
  }

  /** Without locks, discovery waits for replies, and for longer if it knows that some are due. */
  async #listen(): Promise<void> {
    if (this.#isClosed) return;
    const locks = nodeLocks();
    this.#headCount = locks && new HeadCount(locks, this.#options.root);

    for (let waitedMs = 0; waitedMs < DEFAULT_JOIN_GRACE_MS; waitedMs += ANSWER_MS) {
      await this.#waitForReplies();
      const expected = (await this.#headCount?.countOthers()) ?? 0;
      if (this.#isClosed) return;
      if (this.#isFull || this.#links.size >= expected) break;
    }

    if (!this.isHeld) {
      const message = `${NO_LOCKS} ${adviceWithoutLocks()} ${this.#problem}`;
      this.handler.fault('no-web-locks', message.trim());
    }
    this.#settle();

    // Announce this node once more. A page that was printing has missed the first announcement. If
    // its pause was too short to notice, it does not announce itself, and the two would never meet.
    if (!this.#isClosed) this.#timer = setTimeout(() => this.announce(), REPEAT_MS);
  }

  /**
   * After a long task, the overdue timer fires before the replies that have arrived meanwhile, and
   * this node would elect itself. The extra task lets them go first.
   *
   * That task is a message, which also makes Node load its `MessageEvent` class. A lone leader
   * would otherwise do that on a newcomer's announcement, and reply too late on a busy machine.
   */
  #waitForReplies(): Promise<void> {
    return new Promise((resolve) => {
      this.#timer = setTimeout(() => nextTask(resolve), ANSWER_MS);
    });
  }

  #onAnnouncement(here: unknown): void {
    if (this.#isClosed || !isHere(here)) return;
    if (here.to !== undefined && here.to !== this.#seat) return;
    if (!this.#links.has(here.seat)) this.#addLink(here.seat, here.isHeld);
    else if (here.to === undefined) this.announce(here.seat);
  }

  /** Links to a newly discovered seat, which also answers its announcement. */
  #addLink(seat: string, isHeld: boolean): void {
    const { instance, maxLinks } = this.#options;
    // The browser may still list the lock that this instance just released.
    const isOwn = instanceOf(seat) === instance;
    if (this.#isClosed || isOwn || this.#links.has(seat)) return;

    if (this.#links.size < maxLinks) {
      this.#links.set(seat, new Link(this, seat, isHeld));
      this.#options.siblings.changed();
    } else if (!this.#isFull) {
      this.#isFull = true;
      const message = `broadcastChannel(): reached the limit of ${maxLinks} links. Raise maxLinks to link more tabs directly.`;
      this.handler.fault('links-exhausted', message);
    }
  }

  #settle(): void {
    if (this.#isClosed) return;
    this.#isSettled = true;
    // After reopening, former siblings may be missing, and none of these links would report that.
    this.#options.siblings.changed();
    this.#reportDiscovery();
  }

  #reportDiscovery(): void {
    const pending = [...this.#links.values()].filter((link) => link.isPending).length;
    if (pending === this.#pending) return;
    this.#pending = pending;
    this.handler.discovery(pending);
  }

  #channel(name: string): PageChannel {
    return openChannel(`${this.#options.root}/${name}`, this.#options.BroadcastChannel);
  }
}

function instanceOf(seat: string): string {
  return seat.slice(0, seat.lastIndexOf('/'));
}

function adviceWithoutLocks(): string {
  if (!isBrowser()) return 'Call leave() before a thread exits.';
  return globalThis.isSecureContext
    ? 'The browser withholds them, as in Lockdown Mode or when it blocks storage.'
    : 'Serve the page over HTTPS or from localhost.';
}

const NO_LOCKS =
  'broadcastChannel(): Web Locks are unavailable, so detecting a crash takes seconds.';

/** Even hidden tabs reply within milliseconds. The rest is margin for busy ones. */
const ANSWER_MS = 200;
/** A pause this long makes a heartbeat's timer late enough to be noticed (B1h). */
const REPEAT_MS = 1500;
