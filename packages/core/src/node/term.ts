import { DoyenError } from '../base/error.ts';
import type { FencingToken } from '../base/token.ts';
import { checkValue, DURATION } from '../base/validation.ts';
import type { ChannelSender, Channels } from './channel.ts';
import type { Engine } from './engine.ts';

export type { FencingToken };

/**
 * One leadership, from election to loss, as `lead()` hands it to its work.
 *
 * Each of these is surer than the one before: `signal` aborts once this node knows that its term is over;
 * `isValid()` says whether it probably still leads; `confirm()` asks the other members; a fence that gets
 * `token` refuses every older leader.
 */
export interface Term {
  /** Number of this leadership: above that of each one before it. */
  readonly epoch: number;
  readonly token: FencingToken;
  /**
   * Aborts when the term is over, before any other event of Doyen tells of it, or when the `signal`
   * of this `lead()` aborts. Its reason is a {@link DoyenError} whose `code` says why, or that
   * signal's own reason.
   */
  readonly signal: AbortSignal;
  /**
   * Until when this node probably leads if it hears nothing more; 0 once it does not. Milliseconds
   * on the node's own monotonic clock, to compare with each other: to decide, ask `isValid(ms)`.
   */
  readonly validUntil: number;
  /**
   * The newest `evidence()` among the voters that elected this leader: how far its work has to
   * catch up. `undefined` without any, and in elections without votes.
   */
  readonly evidence: unknown;

  /**
   * Whether this node leads in this term, probably for `ms` more milliseconds. Computed at each
   * call: false at once after a freeze or a stall. @defaultValue ms 0
   */
  isValid(ms?: number): boolean;

  /**
   * Asks anew, and resolves when most voters confirm this term, or, in elections without votes,
   * most members.
   * @throws DoyenError `leadership-lost`; its cause is `signal.reason` once the term is over.
   */
  confirm(): Promise<void>;

  /**
   * Resolves when the term is valid for `ms` more milliseconds, confirming it if need be.
   * @throws DoyenError `leadership-lost` when it is not; always when `ms` is longer than a term lasts that has just
   * been confirmed, which is somewhat less than 2 s by default.
   */
  ensure(ms: number): Promise<void>;

  /**
   * Sends on a channel, stamped with this epoch. Receivers that know of a newer term drop such
   * messages and tell so in a `stale` event.
   */
  channel(name: string): ChannelSender;
}

/** What a term needs of its node. */
export interface TermContext {
  readonly engine: Engine;
  readonly channels: Channels;
  readonly token: FencingToken;
}

/** The term of one `lead()` call. */
export class LeadTerm implements Term {
  readonly epoch: number;
  readonly token: FencingToken;
  readonly signal: AbortSignal;
  readonly evidence: unknown;
  readonly #context: TermContext;
  readonly #controller = new AbortController();

  constructor(context: TermContext) {
    this.#context = context;
    this.token = context.token;
    this.epoch = context.token.epoch;
    this.evidence = context.engine.evidence;
    this.signal = this.#controller.signal;
  }

  get validUntil(): number {
    return this.isValid() ? this.#context.engine.validUntil() : 0;
  }

  isValid(ms = 0): boolean {
    checkValue('ms', ms, DURATION, 'term.isValid()');
    const { engine } = this.#context;
    return this.isHeld() && engine.validUntil() - engine.host.now() >= ms;
  }

  /** Whether this node says that it leads in this term: what work needs to begin. */
  isHeld(): boolean {
    const { engine } = this.#context;
    return !this.signal.aborted && engine.epoch === this.epoch && engine.validUntil() > 0;
  }

  async confirm(): Promise<void> {
    const isConfirmed = !this.signal.aborted && (await this.#context.engine.confirm());
    if (!isConfirmed || this.signal.aborted) throw this.#lost();
  }

  async ensure(ms: number): Promise<void> {
    if (this.isValid(ms)) return;
    await this.confirm();
    if (!this.isValid(ms)) throw this.#lost(`is not guaranteed to last another ${ms} ms`);
  }

  channel(name: string): ChannelSender {
    return this.#context.channels.sender(name, this.epoch);
  }

  /** Aborts the signal; the first reason stays. */
  end(reason: unknown): void {
    this.#controller.abort(reason);
  }

  #lost(why = 'could not be confirmed by a majority'): DoyenError {
    const message = `term ${this.epoch} ${this.signal.aborted ? 'has ended' : why}`;
    return new DoyenError('leadership-lost', message, { cause: this.signal.reason });
  }
}
