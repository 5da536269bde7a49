import type { Environment } from '../protocol/environment.ts';
import { Retry } from '../protocol/retry.ts';
import { type Acknowledgment, MIN_PART_BYTES, type Part } from './frames.ts';

/**
 * Sends one large message in parts, with cumulative acknowledgments (go-back-N).
 *
 * As in BBR, the window is twice what the path has just delivered in a round trip. That fills a
 * fast link, and keeps the queue of a slow one short enough for heartbeats and small messages to
 * pass.
 */
export class Upload {
  /** When the recipient last reported progress. */
  movedAt: number;
  /** How many bytes may be unacknowledged. */
  window = FIRST_WINDOW_BYTES;
  readonly #env: Environment;
  readonly #header: Omit<Part, 'round' | 'offset'>;
  readonly #bytes: Uint8Array;
  readonly #probe: Retry;
  #round = 0;
  #sent = 0;
  /** Unlike `#sent`, this does not go back after a loss. */
  #furthestSent = 0;
  #received = 0;
  /** Measured with an empty first part, which none of this transfer's bytes can delay. */
  #roundTripMs: number | undefined;
  /** Bytes per round trip. The best recent one counts, or jitter would pass for congestion. */
  #samples: number[] = [];
  #inFlight: { readonly end: number; readonly sentAt: number; readonly receivedThen: number }[] =
    [];

  constructor(env: Environment, header: Pick<Part, 'kind' | 'id' | 'sources'>, bytes: Uint8Array) {
    this.#env = env;
    this.#header = { type: 'part', ...header, total: bytes.length };
    this.#bytes = bytes;
    this.movedAt = env.now();
    this.#probe = new Retry(env);
  }

  get id(): number {
    return this.#header.id;
  }

  get isDone(): boolean {
    return this.#received === this.#bytes.length;
  }

  onAcknowledged({ round, received, problem }: Acknowledgment): void {
    // Ignore an acknowledgment of bytes that were never sent. A member could otherwise end each
    // transfer instantly, and make this node encode snapshot after snapshot at no cost to itself.
    if (received > this.#furthestSent) return;
    this.#roundTripMs ??= Math.min(this.#env.now() - this.movedAt, LONGEST_ROUND_TRIP_MS);
    if (received > this.#received) this.#advance(received);
    if (problem !== 'gap' || round !== this.#round) return;
    this.#round += 1;
    this.#inFlight = [];
    this.#sent = this.#received = received;
  }

  /** Sends what the window allows. */
  poll(send: (part: Part, bytes?: Uint8Array) => void): void {
    const size = Math.max(MIN_PART_BYTES, Math.min(this.window >> 2, LARGEST_PART_BYTES));
    const next = () => ({ ...this.#header, round: this.#round, offset: this.#sent });

    // The answer to an empty part reveals a loss. If the link is only slow, no copy adds to the
    // delay.
    if (this.#probe.attempt()) send(next());

    while (this.#sent < this.#bytes.length) {
      const end = Math.min(this.#sent + size, this.#bytes.length);
      if (end - this.#received > this.window) break;
      send(next(), this.#bytes.subarray(this.#sent, end));
      this.#inFlight.push({ end, sentAt: this.#env.now(), receivedThen: this.#received });
      this.#sent = end;
      this.#furthestSent = Math.max(this.#furthestSent, end);
    }
  }

  #advance(received: number): void {
    const now = this.#env.now();
    const count = this.#inFlight.findLastIndex(({ end }) => end <= received) + 1;
    const part = this.#inFlight.splice(0, count).at(-1);
    if (part) {
      this.#correctRoundTrip(now - part.sentAt);
      // Counting from the part's departure, because acknowledgments that were held up arrive in a
      // burst.
      const share = ((this.#roundTripMs ?? 0) + JITTER_MS) / Math.max(now - part.sentAt, JITTER_MS);
      this.#samples = [...this.#samples.slice(1 - SAMPLES), share * (received - part.receivedThen)];
      const delivered = Math.max(...this.#samples, MIN_PART_BYTES);
      this.window = Math.min(Math.floor(2 * delivered), MAX_TRANSFER_WINDOW_BYTES);
    }

    this.#received = received;
    this.#sent = Math.max(this.#sent, received);
    this.movedAt = now;
    this.#probe.restart();
  }

  /**
   * Under jitter, the first round trip can be far shorter than the others. Each would then pass for
   * a queue, and keep the window at its minimum, which is too small to be causing one.
   */
  #correctRoundTrip(sampleMs: number): void {
    if (this.window > 2 * MIN_PART_BYTES || this.#roundTripMs === undefined) return;
    const typicalMs = Math.min(sampleMs, LONGEST_ROUND_TRIP_MS);
    this.#roundTripMs += (typicalMs - this.#roundTripMs) / SAMPLES;
  }
}

/** A quarter of a second at 400 kbit/s. */
const FIRST_WINDOW_BYTES = 12 * 1024;
const MAX_TRANSFER_WINDOW_BYTES = 2 * 1024 * 1024;
/** With its headers, a part fits into one of the transport's frames. */
const LARGEST_PART_BYTES = 60 * 1024;
/** A longer one is probably due to a queue, which a larger window would only lengthen. */
const LONGEST_ROUND_TRIP_MS = 400;
const JITTER_MS = 80;
const SAMPLES = 8;
