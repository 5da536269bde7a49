import type {
  Lane,
  LinkDownReason,
  SendResult,
  Transport,
  TransportHandler,
} from '../../../src/transport/transport.ts';
import type { VirtualPlatform } from '../../node/virtual-platform.ts';

/** Index of one of the two ends of a wire. */
type Side = 0 | 1;

/** One connection of a wire. */
interface Connection {
  readonly key: string;
  /** For each end, whether its outgoing messages are delivered. */
  readonly isOpen: [boolean, boolean];
  /** For each end, when its queued data finishes transmitting. */
  readonly freeAt: [number, number];
}

/**
 * Two transports joined by a link that tests can drop and restore. As with WebRTC and WebSockets,
 * each lane is ordered for the lifetime of a link, control messages overtake data, and in-flight
 * messages are lost when the link closes.
 */
export class Wire {
  readonly ends: [WireEnd, WireEnd];
  readonly #platform: VirtualPlatform;
  readonly #delayMs: number;
  #connection: Connection | null = null;
  #count = 0;

  constructor(
    platform: VirtualPlatform,
    { cost, delayMs }: { readonly cost: number; readonly delayMs: number },
  ) {
    this.#platform = platform;
    this.#delayMs = delayMs;
    this.ends = [this.#createEnd(0, cost), this.#createEnd(1, cost)];
  }

  /** Returns a new transport for a node that restarts at this end. */
  replaceEnd(side: Side): Transport {
    this.ends[side] = this.#createEnd(side, this.ends[side].cost);
    return this.ends[side];
  }

  /** Opens a new link, first failing the previous one if it is still up. */
  up(): void {
    this.down('failed');
    this.#count += 1;
    this.#connection = { key: `${this.#count}`, isOpen: [true, true], freeAt: [0, 0] };
    for (const { handler, cost } of this.ends) handler?.linkUp(this.#connection.key, { cost });
  }

  /** Closes the link and notifies both ends. */
  down(why: LinkDownReason): void {
    const connection = this.#connection;
    if (!connection) return;
    this.mute(0);
    this.mute(1);
    this.#connection = null;
    for (const { handler } of this.ends) handler?.linkDown(connection.key, why);
  }

  /** Silently drops all further messages from this end. */
  mute(side: Side): void {
    if (this.#connection) this.#connection.isOpen[side] = false;
  }

  #createEnd(side: Side, cost: number): WireEnd {
    return new WireEnd(cost, (peer, bytes, lane) => this.#carry(side, peer, bytes, lane));
  }

  #carry(side: Side, peer: string, bytes: Uint8Array, lane: Lane): SendResult {
    const connection = this.#connection;
    if (connection?.key !== peer) return 'dropped';
    const now = this.#platform.now();
    let leavesAt = now;
    if (lane === 'data') {
      leavesAt = Math.max(now, connection.freeAt[side]) + bytes.length / BYTES_PER_MS;
      connection.freeAt[side] = leavesAt;
    }
    this.#platform.timer(
      () => {
        if (connection.isOpen[side]) this.ends[1 - side]?.handler?.message(peer, bytes);
      },
      leavesAt - now + this.#delayMs,
    );
    return 'sent';
  }
}

class WireEnd implements Transport {
  readonly cost: number;
  handler: TransportHandler | null = null;
  /** The number of `send` calls on the data lane. */
  dataCount = 0;
  readonly #carry: (peer: string, bytes: Uint8Array, lane: Lane) => SendResult;

  constructor(cost: number, carry: (peer: string, bytes: Uint8Array, lane: Lane) => SendResult) {
    this.cost = cost;
    this.#carry = carry;
  }

  start(handler: TransportHandler): void {
    this.handler = handler;
    handler.discovery(0);
  }

  send(peer: string, bytes: Uint8Array, lane: Lane): SendResult {
    if (lane === 'data') this.dataCount += 1;
    return this.#carry(peer, bytes, lane);
  }

  async close(): Promise<void> {
    this.handler = null;
  }
}

const BYTES_PER_MS = 1000;
