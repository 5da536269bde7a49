import { Alarm } from '@doyen/signaling';
import type { Link, LinkEvents, LinkSignal } from './link.ts';
import { type Candidate, MAX_CANDIDATES, type Signal } from './signal.ts';

export interface AttemptOptions {
  /** Number of this try, the same at both ends, chosen by the end that offers. */
  readonly id: number;
  /** Signaling id of the other end: signals of this try come from there and from nowhere else. */
  readonly route: string;
  readonly isOffer: boolean;
  /** Own instance, and the other end's. */
  readonly self: string;
  readonly other: string;
  readonly post: (route: string, signal: Signal) => void;
}

let count = 0;

/** Gives a number greater than all before it to a try, a link or a call, also when a node starts anew. */
export const mintNumber = (): number => ++count;

/**
 * One try to make a link. It numbers and batches the signals that this end sends, and lets only valid
 * signals of the other end through to the connection.
 */
export class Attempt {
  /** Names the link, should one come of this try. */
  readonly key = `webrtc:${mintNumber()}`;
  readonly id: number;
  readonly route: string;
  readonly link: Link;
  /** Since then the link is open, or the try has failed; 0 while it goes on. */
  endedAtMs = 0;
  readonly #options: AttemptOptions;
  #sent = 0;
  #highestSeq = -1;
  #isDescribed = false;
  #candidatesHeard = 0;
  #batch: Candidate[] = [];
  /** The first batch does not wait, because ICE cannot start without it. */
  #batchMs = 0;
  #batchTimer: Alarm | undefined;

  /** `connect` makes the link, and gives it `onSignal` for its `signal` events. */
  constructor(options: AttemptOptions, connect: (onSignal: LinkEvents['signal']) => Link) {
    this.id = options.id;
    this.route = options.route;
    this.#options = options;
    this.link = connect((signal) => this.#emit(signal));
  }

  /**
   * Takes a signal only if it is the next thing that an honest other end can have sent: of this
   * try, from its route, to and from these instances, newer than all before; one description, of
   * the right kind, before any candidate. Everything else is dropped.
   */
  receive(route: string, signal: Signal): void {
    const { id, self, other, isOffer } = this.#options;
    if (this.endedAtMs > 0 || route !== this.route || signal.attempt !== id) return;
    if (signal.from !== other || signal.to !== self || signal.seq <= this.#highestSeq) return;
    this.#highestSeq = signal.seq;
    if (signal.kind === 'ice') this.#takeCandidates(signal.candidates);
    else if (signal.kind === (isOffer ? 'answer' : 'offer') && !this.#isDescribed) {
      this.#isDescribed = true;
      this.link.signal({ type: signal.kind, sdp: signal.sdp });
    }
  }

  /** Stops all signals, as the link is open or the try has failed. */
  end(): void {
    this.endedAtMs = performance.now();
    this.#batchTimer?.cancel();
  }

  #takeCandidates(candidates: readonly Candidate[]): void {
    if (!this.#isDescribed) return;
    for (const candidate of candidates) {
      this.#candidatesHeard += 1;
      if (this.#candidatesHeard > MAX_CANDIDATES_HEARD) return;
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
    post(route, { attempt: id, from: self, to: other, seq: this.#sent, ...body });
    this.#sent += 1;
  }
}

type SignalBody =
  | { readonly kind: 'offer' | 'answer'; readonly sdp: string }
  | { readonly kind: 'ice'; readonly candidates: readonly Candidate[] };

/** Batching candidates keeps a full room within the server's rate limit. */
const BATCH_MS = 50;

/** A machine with many interfaces and several servers has some dozens. */
const MAX_CANDIDATES_HEARD = 100;
