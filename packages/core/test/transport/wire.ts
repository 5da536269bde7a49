import type {
  Lane,
  LinkDownReason,
  SendResult,
  Transport,
  TransportHandler,
} from '../../src/transport/transport.ts';
import type { VirtualHost } from '../node/virtual-host.ts';

/** Index of one of the two ends of a wire. */
type Side = 0 | 1;

/** One connection of a wire. */
interface Connection {
  readonly key: string;
  /** By end: whether messages that it sends still arrive. */
  readonly isOpen: [boolean, boolean];
  /** When the data that was sent from an end will have left it. */
  readonly freeAt: [number, number];
}

/**
 * Two transports with one link between them, which a test takes down and up again. As over WebRTC and
 * WebSockets, each lane keeps its order while a link lives, control messages overtake data, and a link
 * that ends loses what is on its way.
 */
export class Wire {
  readonly ends: readonly [WireEnd, WireEnd];
  readonly #host: VirtualHost;
  readonly #delayMs: number;
  #connection: Connection | null = null;
  #count = 0;

  constructor(
    host: VirtualHost,
    { cost, delayMs }: { readonly cost: number; readonly delayMs: number },
  ) {
    this.#host = host;
    this.#delayMs = delayMs;
    const end = (side: Side) =>
      new WireEnd(cost, (peer, bytes, lane) => this.#carry(side, peer, bytes, lane));
    this.ends = [end(0), end(1)];
  }

  /** Makes a new link. If the one before is still up, both ends are told first that it has failed. */
  up(): void {
    this.down('failed');
    this.#count += 1;
    this.#connection = { key: `${this.#count}`, isOpen: [true, true], freeAt: [0, 0] };
    for (const { handler, cost } of this.ends) handler?.linkUp(this.#connection.key, { cost });
  }

  /** Ends the link, and tells both ends. */
  down(why: LinkDownReason): void {
    const connection = this.#connection;
    if (!connection) return;
    this.mute(0);
    this.mute(1);
    this.#connection = null;
    for (const { handler } of this.ends) handler?.linkDown(connection.key, why);
  }

  /** From now on nothing that this end sends arrives, and neither end is told. */
  mute(side: Side): void {
    if (this.#connection) this.#connection.isOpen[side] = false;
  }

  #carry(side: Side, peer: string, bytes: Uint8Array, lane: Lane): SendResult {
    const connection = this.#connection;
    if (connection?.key !== peer) return 'dropped';
    const now = this.#host.now();
    let leavesAt = now;
    if (lane === 'data') {
      leavesAt = Math.max(now, connection.freeAt[side]) + bytes.length / BYTES_PER_MS;
      connection.freeAt[side] = leavesAt;
    }
    this.#host.timer(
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
  /** How often `send` was called with data. */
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
