import { Alarm } from '@doyen/core/internal';
import type { Link, LinkEvents, LinkSignal } from './link.ts';
import { type Candidate, MAX_CANDIDATES, type Signal } from './signal.ts';

export interface AttemptOptions {
  /** The attempt number, chosen by the offerer and shared by both ends. */
  readonly id: number;
  /** The peer's signaling id. Signals from any other id are ignored. */
  readonly route: string;
  readonly isOffer: boolean;
  /** The local and remote instance ids. */
  readonly self: string;
  readonly other: string;
  readonly post: (route: string, signal: Signal) => void;
}

let count = 0;

/** Returns an increasing number for an attempt, link or call. The counter survives rejoining. */
export const nextNumber = (): number => ++count;

/**
 * One attempt to establish a link. Numbers and batches outgoing signals, and filters incoming ones.
 */
export class Attempt {
  /** The link's key, if the attempt succeeds. */
  readonly key = `webrtc:${nextNumber()}`;
  readonly id: number;
  readonly route: string;
  readonly link: Link;
  readonly startedAtMs = performance.now();
  /** When the attempt succeeded or failed, or 0 while it is in progress. */
  endedAtMs = 0;
  readonly #options: AttemptOptions;
  readonly #sent: Signal[] = [];
  #sentAtMs = 0;
  #highestSeq = -1;
  #isDescribed = false;
  #remoteCandidates = 0;
  #batch: Candidate[] = [];
  /** The first batch does not wait, because ICE cannot start without it. */
  #batchMs = 0;
  #batchTimer: Alarm | undefined;

  /** `connect` creates the link and wires its `signal` events to `onSignal`. */
  constructor(options: AttemptOptions, connect: (onSignal: LinkEvents['signal']) => Link) {
    this.id = options.id;
    this.route = options.route;
    this.#options = options;
    this.link = connect((signal) => this.#emit(signal));
  }

  /**
   * Accepts a signal only if it matches this attempt, route and pair of instances, and is newer
   * than all earlier ones. Exactly one description of the expected kind must precede any
   * candidates.
   */
  receive(route: string, signal: Signal): void {
    const { id, self, other, isOffer } = this.#options;
    if (this.endedAtMs > 0 || route !== this.route || signal.attempt !== id) return;
    if (signal.from !== other || signal.to !== self || signal.seq <= this.#highestSeq) return;
    this.#highestSeq = signal.seq;
    if (signal.kind === 'ice') {
      this.#takeCandidates(signal.candidates);
    } else if (signal.kind === (isOffer ? 'answer' : 'offer') && !this.#isDescribed) {
      this.#isDescribed = true;
      this.link.signal({ type: signal.kind, sdp: signal.sdp });
    }
  }

  /**
   * Sends the signals again, in case they were lost. The peer ignores those that it already has.
   */
  repeat(): void {
    if (performance.now() - this.#sentAtMs < REPEAT_MS) return;
    this.#sentAtMs = performance.now();
    for (const signal of this.#sent) this.#options.post(this.route, signal);
  }

  /** Stops signaling once the attempt has succeeded or failed. */
  end(): void {
    this.endedAtMs = performance.now();
    this.#batchTimer?.cancel();
  }

  #takeCandidates(candidates: readonly Candidate[]): void {
    if (!this.#isDescribed) return;
    for (const candidate of candidates) {
      this.#remoteCandidates += 1;
      if (this.#remoteCandidates > MAX_REMOTE_CANDIDATES) return;
      this.link.signal({ type: 'candidate', candidate });
    }
  }

  #emit(signal: LinkSignal): void {
    if (signal.type === 'candidate') {
      this.#batch.push(signal.candidate);
      this.#batchTimer ??= new Alarm(() => this.#flush(), this.#batchMs);
    } else {
      this.#post({ kind: signal.type, sdp: signal.sdp });
    }
  }

  #flush(): void {
    this.#batchTimer = undefined;
    this.#batchMs = BATCH_MS;
    while (this.#batch.length > 0) {
      this.#post({ kind: 'ice', candidates: this.#batch.splice(0, MAX_CANDIDATES) });
    }
  }

  #post(body: SignalBody): void {
    const { id, route, self, other, post } = this.#options;
    const signal = { attempt: id, from: self, to: other, seq: this.#sent.length, ...body };
    this.#sent.push(signal);
    this.#sentAtMs = performance.now();
    post(route, signal);
  }
}

type SignalBody =
  | { readonly kind: 'offer' | 'answer'; readonly sdp: string }
  | { readonly kind: 'ice'; readonly candidates: readonly Candidate[] };

/** Batching candidates keeps a full room within the server's rate limit. */
const BATCH_MS = 50;

/**
 * A phone that wakes reads several calls from each peer. A repeat for each could exceed that limit
 * too.
 */
const REPEAT_MS = 1_000;

/** A machine with many interfaces and several ICE servers produces a few dozen. */
const MAX_REMOTE_CANDIDATES = 100;
