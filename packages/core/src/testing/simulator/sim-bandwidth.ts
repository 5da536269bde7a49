import { MAX_FRAME_BYTES, Reassembler } from '../../transport/frames.ts';
import { type FrameChannel, Lanes } from '../../transport/lanes.ts';
import type { Lane } from '../../transport/transport.ts';
import type { Scheduler } from './scheduler.ts';
import type { SimPlatform } from './sim-platform.ts';

/** The bottlenecks of a network: each node's upload and download, and each direction of a link. */
export class SimBandwidth {
  /** The upload and download rate of nodes that have no rate of their own. */
  #defaultKbps: number;
  readonly #rates = new Map<string, number>();
  /** When each bottleneck finishes the packets that it has accepted. */
  readonly #idleAt = new Map<string, number>();

  constructor(kbps: number) {
    this.#defaultKbps = kbps;
  }

  /** With neither end, replaces all limits. */
  limit(kbps: number, from?: string, to?: string): void {
    if (from === undefined && to === undefined) {
      this.#defaultKbps = kbps;
      this.#rates.clear();
    } else {
      this.#rates.set(keyOf(from, to), kbps);
    }
  }

  isLimited(from: string, to: string): boolean {
    if (this.#rates.size === 0) return this.#defaultKbps < Infinity;
    return this.#path(from, to).some(([, kbps]) => kbps < Infinity);
  }

  /** Queues a packet at each bottleneck on its path, and returns when it has passed them all. */
  reserve(from: string, to: string, bytes: number, now: number): number {
    let passedAt = now;
    for (const [key, kbps] of this.#path(from, to)) {
      const idleAt = Math.max(now, this.#idleAt.get(key) ?? 0) + (8 * bytes) / kbps;
      this.#idleAt.set(key, idleAt);
      passedAt = Math.max(passedAt, idleAt);
    }
    return passedAt;
  }

  #path(from: string, to: string): (readonly [key: string, kbps: number])[] {
    const rate = (key: string, kbps: number) => [key, this.#rates.get(key) ?? kbps] as const;
    return [
      rate(keyOf(from, undefined), this.#defaultKbps),
      rate(keyOf(undefined, to), this.#defaultKbps),
      rate(keyOf(from, to), Infinity),
    ];
  }
}

export interface SimWireParts {
  readonly scheduler: Scheduler;
  /** The sender. */
  readonly platform: SimPlatform;
  /** Returns when a packet of this size will have passed the link's bottlenecks. */
  reserve(bytes: number): number;
  /** Called when a message's last byte has passed. */
  passed(message: Uint8Array, lane: Lane): void;
}

/**
 * One direction of a link with limited bandwidth: the lanes of a real transport over a model of a
 * data channel. It has one packet under way at a time, so links share a bottleneck evenly.
 */
export class SimWire implements FrameChannel {
  readonly lanes = new Lanes(this);
  bufferedBytes = 0;
  readonly #parts: SimWireParts;
  readonly #reassembler = new Reassembler();
  readonly #frames: Uint8Array[] = [];
  /** How much of the first frame has passed. */
  #passedBytes = 0;
  #drained: (() => void) | null = null;
  #isClosed = false;

  constructor(parts: SimWireParts) {
    this.#parts = parts;
  }

  get isIdle(): boolean {
    return this.bufferedBytes === 0 && !this.lanes.isBusy;
  }

  send(frame: Uint8Array): boolean {
    this.#frames.push(frame);
    this.bufferedBytes += frame.length;
    if (this.#frames.length === 1) this.#sendPacket();
    return true;
  }

  sendThen(frame: Uint8Array, drained: () => void): void {
    this.#drained = drained;
    this.send(frame);
  }

  /** Discards whatever has not passed yet. */
  close(): void {
    this.#isClosed = true;
  }

  #sendPacket(): void {
    const bytes = Math.min(this.bufferedBytes, PACKET_BYTES);
    this.#parts.scheduler.schedule(this.#parts.reserve(bytes), () => this.#packetPassed(bytes));
  }

  #packetPassed(bytes: number): void {
    if (this.#isClosed || this.#parts.platform.condition === 'stopped') return;

    this.bufferedBytes -= bytes;
    this.#passedBytes += bytes;
    for (let [frame] = this.#frames; frame && frame.length <= this.#passedBytes;) {
      this.#passedBytes -= frame.length;
      const message = this.#reassembler.push(frame);
      const lane = (frame[0] ?? 0) & 1 ? 'data' : 'control';
      if (typeof message !== 'string') this.#parts.passed(message, lane);
      this.#frames.shift();
      [frame] = this.#frames;
    }

    if (this.bufferedBytes > 0) this.#sendPacket();
    const drained = this.#drained;
    if (drained === null || this.bufferedBytes > MAX_FRAME_BYTES) return;
    this.#drained = null;
    this.#parts.platform.arrive(drained);
  }
}

function keyOf(from: string | undefined, to: string | undefined): string {
  return JSON.stringify([from, to]);
}

/** The payload of one SCTP packet in WebRTC. */
const PACKET_BYTES = 1_200;
