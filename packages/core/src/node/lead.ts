import { fencedEpochOf } from '../base/error.ts';
import { abortable, type Deferred, withResolvers } from '../base/promise.ts';
import type { Engine } from './engine.ts';
import type { FencingToken, LeadTerm, Term } from './term.ts';

/** The callback that `lead()` runs once per term. */
export type Work = (term: Term) => Promise<void> | void;

/** The subset of a fence that `lead()` uses. */
export interface LeadFence {
  open(token: FencingToken): Promise<void>;
}

/** Options for `lead()`. */
export interface LeadOptions {
  /** Cancels the call, which rejects with the signal's reason once running work has settled. */
  readonly signal?: AbortSignal;
  /**
   * How long work may keep running after its term ends, in milliseconds.
   * @defaultValue 5000
   */
  readonly drainMs?: number;
  /**
   * Fences to open with `term.token` before each term's work starts, which locks out older leaders.
   * @defaultValue none
   */
  readonly fences?: readonly LeadFence[];
}

/** The arguments of one `lead()` call, and its callbacks into the node. */
export interface LeadContext extends Required<Omit<LeadOptions, 'signal'>> {
  readonly work: Work;
  readonly engine: Engine;
  /** Work does not start until this returns `undefined`. */
  readiness(): Promise<unknown> | undefined;
  /** Called if the work is still running `drainMs` after its term ended. */
  overran(epoch: number): void;
  /** Called when the work has settled and can run again. */
  settled(epoch: number, end: WorkEnd): void;
}

/** How a term's work ended. */
export type WorkEnd =
  /** It returned, or stopped because its term had ended. */
  | { readonly type: 'finished' }
  | { readonly type: 'threw' }
  /** A fence that has seen `highestEpoch` rejected it (X2). */
  | { readonly type: 'fenced'; readonly highestEpoch: number };

/** One `lead()` call: runs its work once in each term, one run at a time. */
export class Lead {
  /** Whether the work is still running more than `drainMs` after its term ended. */
  #hasOverrun = false;
  readonly #context: LeadContext;
  readonly #done = withResolvers<Rejection | null>();
  /** Set when the caller aborts, the node leaves or the work fails. */
  #isEnding = false;
  #rejection: Rejection | null = null;
  /** The latest term. Its signal stays live after the work has returned. */
  #term: LeadTerm | null = null;
  /** Resolves when the running work settles or overruns. */
  #drain: Deferred<void> | null = null;

  constructor(context: LeadContext) {
    this.#context = context;
  }

  /** Resolves when the call has finished, with the error to throw, if any. */
  get done(): Promise<Rejection | null> {
    return this.#done.promise;
  }

  /** Whether overrunning work keeps this call from starting in a new term. */
  get isStuck(): boolean {
    return this.#hasOverrun && !this.#isEnding;
  }

  /** Awaited before stepping down. `undefined` if no work is running. */
  get drained(): Promise<void> | undefined {
    return this.#drain?.promise;
  }

  /** Runs the work in `term`, unless it is still running or has already run in this term. */
  begin(term: LeadTerm): void {
    // A failed handover keeps the epoch but has aborted the signal, so the work has to run again.
    const hasRun = this.#term?.epoch === term.epoch && !this.#term.signal.aborted;
    if (this.#isEnding || this.#drain || hasRun) return;
    void this.#run(term);
  }

  /** Aborts the term's signal and gives the work `drainMs` to settle. */
  interrupt(reason: unknown): void {
    const term = this.#term;
    if (!term || term.signal.aborted) return;
    const drain = this.#drain;
    if (drain) {
      const { engine, drainMs, overran } = this.#context;
      const cancel = engine.host.timer(() => {
        this.#hasOverrun = true;
        drain.resolve();
        overran(term.epoch);
      }, drainMs);
      void drain.promise.then(cancel);
    }
    term.end(reason);
  }

  /** Ends the call once its work has settled. It rejects with `reason` if `isError`. */
  stop(reason: unknown, isError: boolean): void {
    if (this.#isEnding) return;
    this.#isEnding = true;
    if (isError) this.#rejection = { error: reason };
    this.interrupt(reason);
    if (!this.#drain) this.#done.resolve(this.#rejection);
  }

  async #run(term: LeadTerm): Promise<void> {
    const drain = withResolvers<void>();
    this.#term = term;
    this.#drain = drain;
    let end: WorkEnd = { type: 'finished' };
    try {
      await this.#work(term);
    } catch (error) {
      end = classifyError(error, term.signal);
      if (end.type === 'threw') {
        this.#isEnding = true;
        // An earlier abort reason takes precedence.
        this.#rejection ??= { error };
      }
    }
    this.#drain = null;
    this.#hasOverrun = false;
    drain.resolve();
    this.#context.settled(term.epoch, end);
    if (this.#isEnding) this.#done.resolve(this.#rejection);
  }

  /** Starts the work once older terms are fenced off and this one is valid (Q7, X2). */
  async #work(term: LeadTerm): Promise<void> {
    const { fences, readiness, work } = this.#context;
    if (fences.length > 0) {
      const opened = Promise.all(fences.map((fence) => fence.open(term.token)));
      // A fence may never respond, so stop waiting when the term ends.
      await abortable(opened, term.signal);
    }
    for (let pending = readiness(); pending; pending = readiness()) {
      await abortable(pending, term.signal);
    }
    // The term may have ended after a promise above resolved, but before this function resumed.
    term.signal.throwIfAborted();
    await work(term);
  }
}

/** Boxes a rejection reason, which can be any value. */
interface Rejection {
  readonly error: unknown;
}

function classifyError(error: unknown, { aborted, reason }: AbortSignal): WorkEnd {
  try {
    const { cause, code } = Object(error);
    // Some platform APIs wrap the signal's reason in an AbortError.
    if (aborted && (error === reason || cause === reason || code === 'leadership-lost'))
      return { type: 'finished' };
    const highestEpoch = fencedEpochOf(error);
    return highestEpoch ? { type: 'fenced', highestEpoch } : { type: 'threw' };
  } catch {
    // The work threw a value that cannot be read, such as a revoked proxy.
    return { type: 'threw' };
  }
}
