import { fencedEpochOf } from '../base/error.ts';
import { abortable, type Deferred, pause, withResolvers } from '../base/promise.ts';
import type { Engine } from './engine.ts';
import type { FencingToken, LeadTerm, Term } from './term.ts';

/** What a leader does while it leads. */
export type Work = (term: Term) => Promise<void> | void;

/** What `lead()` needs of a fence. */
export interface LeadFence {
  open(token: FencingToken): Promise<void>;
}

/** Options of `lead()`. */
export interface LeadOptions {
  /** Ends the call: it rejects with the signal's reason once the running work has settled. */
  readonly signal?: AbortSignal;
  /** How long work may go on after its term, in milliseconds. @defaultValue 5000 */
  readonly drainMs?: number;
  /**
   * Doyen opens these with `term.token` before the work of each term starts; from then on they refuse
   * every older leader. @defaultValue none
   */
  readonly fences?: readonly LeadFence[];
}

/** The caller's work and options, and the functions by which one `lead()` call reports to its node. */
export interface LeadContext extends Required<Omit<LeadOptions, 'signal'>> {
  readonly work: Work;
  readonly engine: Engine;
  /** Work does not start until this returns `undefined`. */
  recovery(): Promise<void> | undefined;
  /** Called when the work still runs `drainMs` after its term ended. */
  overran(epoch: number): void;
  /** Called when the work has ended, so that the node can begin it again in its next term. */
  settled(epoch: number, end: WorkEnd): void;
}

/**
 * How the work of one term ended. 0: it returned, or it stopped because its term was over. `null`: it
 * threw an error of its own. Above 0: a fence refused the term, and has admitted this epoch (X2).
 */
export type WorkEnd = number | null;

/** One `lead()` call: runs its work once in each term, one run at a time. */
export class Lead {
  /** Whether the work is still running more than `drainMs` after its term ended. */
  #hasOverrun = false;
  readonly #context: LeadContext;
  readonly #done = withResolvers<Rejection | null>();
  /** The caller has aborted, the node has left, or the work has failed: the call ends with its work. */
  #isEnding = false;
  #rejection: Rejection | null = null;
  /** The latest term; its signal is live until it ends, also when the work has returned. */
  #term: LeadTerm | null = null;
  /** Of the work that runs: it resolves when that has ended or overrun. */
  #drain: Deferred<void> | null = null;

  constructor(context: LeadContext) {
    this.#context = context;
  }

  /** Resolves when the call is over, with the error that its caller gets. */
  get done(): Promise<Rejection | null> {
    return this.#done.promise;
  }

  /** Whether overrunning work keeps this call from starting in a new term. */
  get isStuck(): boolean {
    return this.#hasOverrun && !this.#isEnding;
  }

  /** A node that steps down waits for this; `undefined` while no work runs. */
  get drained(): Promise<void> | undefined {
    return this.#drain?.promise;
  }

  /** Runs the work in `term`, unless it still runs in an older one, or is done in this one. */
  begin(term: LeadTerm): void {
    // A failed handover keeps the epoch but has aborted the signal, so the work has to run again.
    const hasRun = this.#term?.epoch === term.epoch && !this.#term.signal.aborted;
    if (this.#isEnding || this.#drain || hasRun) return;
    void this.#run(term);
  }

  /** The term is over: the work is told, and has `drainMs` to come to its end. */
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

  /** Ends the call once its work has settled: well, or with `reason` as its error. */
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
    let end: WorkEnd = 0;
    try {
      await this.#work(term);
    } catch (error) {
      end = classifyError(error, term.signal);
      if (end === null) {
        this.#isEnding = true;
        // A caller that has aborted before gets its own reason back, not this error.
        this.#rejection ??= { error };
      }
    }
    this.#drain = null;
    this.#hasOverrun = false;
    drain.resolve();
    this.#context.settled(term.epoch, end);
    if (this.#isEnding) this.#done.resolve(this.#rejection);
  }

  /** Work starts only while this node leads, and with older terms shut out (Q7, X2). */
  async #work(term: LeadTerm): Promise<void> {
    const { engine, fences, recovery, work } = this.#context;
    if (fences.length > 0) {
      const opened = Promise.all(fences.map((fence) => fence.open(term.token)));
      // A fence may never answer: the call then waits no longer than its term lasts.
      await abortable(opened, term.signal);
    }
    for (let pending = recovery(); pending; pending = recovery()) {
      await abortable(pending, term.signal);
    }
    while (!term.isHeld()) {
      await term.confirm().catch(() => undefined);
      // The engine can refuse at once: asking again without a pause would let nothing else on the page run.
      if (!term.isHeld()) await abortable(pause(engine.host, RETRY_MS), term.signal);
    }
    await work(term);
  }
}

/** An error that a call rejects with; it may be any value. */
interface Rejection {
  readonly error: unknown;
}

/** Two frames: how late work may start once a term is valid again. */
const RETRY_MS = 33;

function classifyError(error: unknown, { aborted, reason }: AbortSignal): WorkEnd {
  try {
    const { cause, code } = Object(error);
    // Some functions of the platform reject with an AbortError, whose cause is the reason of the signal.
    if (aborted && (error === reason || cause === reason)) return 0;
    return aborted && code === 'leadership-lost' ? 0 : fencedEpochOf(error);
  } catch {
    // The work threw a value that cannot be read, such as a revoked proxy.
    return null;
  }
}
