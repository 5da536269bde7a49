import type { Transport, TransportHandler } from '../../packages/core/src/transport/transport.ts';
import type { Page } from './page.ts';

interface Peer {
  readonly page: Page;
  readonly id: string;
  readonly instance: string;
  readonly handler: TransportHandler;
  /** By instance, which is also the link's key. */
  readonly links: Map<string, Peer>;
}

/**
 * Behaves like `webrtc()` and its signaling server: peers are listed at once, and links open one by
 * one.
 */
export class Network {
  messageCount = 0;
  /**
   * How many messages a second the network that all phones share can carry. The rest wait in one
   * queue.
   */
  capacity = Infinity;
  readonly #peers = new Set<Peer>();
  #busyUntil = 0;

  transportOf(page: Page): Transport {
    let self: Peer;
    return {
      start: (handler, { id, instance }) => {
        self = { page, id, instance, handler, links: new Map() };
        page.timer(() => this.#enter(self), 2 * page.phone.rttMs);
      },
      send: (key, bytes) => {
        const to = self.links.get(key);
        if (!to) return 'dropped';
        this.messageCount += 1;
        page.spend(SEND_MS);
        this.#busyUntil = Math.max(this.#busyUntil, page.now()) + 1000 / this.capacity;
        this.#carry(self, to, RECEIVE_MS, () => to.handler.message(self.instance, bytes));
        return 'sent';
      },
      close: async () => this.disconnect(page),
    };
  }

  /** Ends a page. Its peers hear of that from the server. */
  disconnect(page: Page): void {
    page.condition = 'closed';
    const self = [...this.#peers].find((peer) => peer.page === page);
    if (!self) return;
    this.#peers.delete(self);
    for (const peer of this.#peers) {
      this.#carry(self, peer, RECEIVE_MS, () => {
        peer.handler.hint(self.instance, 'away');
        if (peer.links.delete(self.instance)) peer.handler.linkDown(self.instance, 'closed');
        this.#list(peer);
      });
    }
  }

  #enter(self: Peer): void {
    for (const peer of this.#peers) self.page.nextTask(() => this.#connect(self, peer));
    this.#peers.add(self);
    this.#list(self);
  }

  /** Passes the offer, the answer and then the handshakes back and forth. */
  #connect(from: Peer, to: Peer, trip = 0): void {
    if (trip < 2) from.page.spend(CONNECTION_MS);
    else if (from.page.phone.hasStrictNat && to.page.phone.hasStrictNat) return;
    const isLast = trip === CONNECTION_TRIPS;
    this.#carry(from, to, 0, () => {
      if (trip === 0) this.#list(to);
      if (isLast) this.#open(to, from);
      else this.#connect(to, from, trip + 1);
    });
    if (isLast) this.#open(from, to);
  }

  #open(self: Peer, peer: Peer): void {
    if (!this.#peers.has(peer)) return;
    self.links.set(peer.instance, peer);
    self.handler.linkUp(peer.instance);
    this.#list(self);
  }

  #list(self: Peer): void {
    const others = [...this.#peers].filter((peer) => peer !== self);
    const listed = others.map(({ id, instance }) => ({ id, instance, isAway: false }));
    const pending = others.filter(({ instance }) => !self.links.has(instance));
    self.handler.discovery(pending.length, listed);
  }

  /**
   * Runs `act` on the receiver, one trip after the sender and the network have finished their
   * current work.
   */
  #carry({ page: from }: Peer, { page: to }: Peer, costMs: number, act: () => void): void {
    const queuedMs = Math.max(from.now(), from.busyUntil, this.#busyUntil) - from.now();
    const tripMs = (from.phone.rttMs + to.phone.rttMs) / 4;
    to.timer(() => {
      to.spend(costMs);
      act();
    }, queuedMs + tripMs);
  }
}

// Main-thread time in Chromium on a 2 GHz core.
const CONNECTION_MS = 14;
const RECEIVE_MS = 0.3;
const SEND_MS = 0.15;
const CONNECTION_TRIPS = 10;
