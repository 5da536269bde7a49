import { DoyenError, termEndedError } from '../base/error.ts';
import type { Member, Tiebreak } from '../base/member.ts';
import { abortable, type Deferred, withResolvers } from '../base/promise.ts';
import {
  BOOLEAN,
  checkOptions,
  checkValue,
  DURATION,
  FUNCTION,
  formatValue,
  hasMethods,
  type Rules,
  SIGNAL,
} from '../base/validation.ts';
import type { Channels } from './channel.ts';
import type { Engine, EngineEvent } from './engine.ts';
import {
  type LeaderChangeEvent,
  type OverrunEvent,
  ReportEvent,
  TypedEventTarget,
} from './event.ts';
import type { Extension, ExtensionHost } from './extension.ts';
import { Lead, type LeadOptions, type Work, type WorkEnd } from './lead.ts';
import { type FencingToken, LeadTerm } from './term.ts';

/** Events of a {@link Leadership}. */
export interface LeadershipEventMap {
  /** Another member leads, or nobody does. Fires after `memberleave` where that was the cause. */
  change: LeaderChangeEvent;
  /** Work of `lead()` still runs `drainMs` after its term ended; the next term's work waits. */
  overrun: OverrunEvent;
}

/** Who leads the cluster, and what this node does while it leads. */
export class Leadership extends TypedEventTarget<LeadershipEventMap> {
  readonly #engine: Engine;
  readonly #channels: Channels;
  readonly #origin: Omit<FencingToken, 'epoch'>;
  readonly #leads = new Set<Lead>();
  readonly #waiters = new Set<Deferred<Member>>();
  /** Epoch of this node's own term; 0 when it has none, or gives it up. */
  #termEpoch = 0;
  /** Resolves when this node has given its term up, or has failed to. */
  #stepDown: Promise<void> | null = null;
  #closed: DoyenError | null = null;
  readonly #fault: ExtensionHost['fault'];
  #extension: Extension | undefined;
  #isRetired = false;
  #isDrainingCalls = false;
  /** The latest candidacy that was asked for. It reaches the engine once running calls have drained. */
  #wantsCandidacy = true;
  /** Nodes that are all stuck must not pass leadership around, so each resignation doubles this. */
  #stuckBackoffMs = STUCK_BACKOFF_MS;
  #cancelStuckBackoff: (() => void) | null = null;
  #stuckReportedEpoch = 0;

  /** @internal */
  constructor(
    engine: Engine,
    channels: Channels,
    origin: Omit<FencingToken, 'epoch'>,
    fault: ExtensionHost['fault'],
  ) {
    super();
    this.#fault = fault;
    this.#engine = engine;
    this.#channels = channels;
    this.#origin = origin;
  }

  /** The member that leads, or `null` while nobody does: between two leaders there is a gap. */
  get current(): Member | null {
    return this.#engine.leader;
  }

  /** Whether this node leads: computed at every read, so false at once after a freeze or stall. */
  get isSelf(): boolean {
    return this.#termEpoch > 0 && this.#engine.validUntil() > 0;
  }

  /** Number of the latest leadership known; 0 before the first. It never decreases. */
  get epoch(): number {
    return this.#engine.epoch;
  }

  /**
   * Decides which side keeps its leader and its `state()` values when a network partition heals.
   *
   * The larger `nodeCount` wins, then the smaller `createdAt`, then the side with more members, then
   * the election strategy. Members of the losing side get a `change` event with reason `merged`.
   * Set the same tiebreaker on every node. It has no effect with `quorum()` or the tabs engine.
   *
   * If the callback throws, returns an invalid value or changes on every call, the node emits one
   * `tiebreaker-failed` fault and treats the result as `null`.
   *
   * @param read - Called on the leader about twice per heartbeat. It must be synchronous and free of
   * side effects. If it returns `null`, the side uses its member count and is the youngest. Pass `null`
   * to remove the tiebreaker.
   * @throws TypeError if `read` is neither a function nor `null`.
   * @example
   * node.leadership.setTiebreaker(() => ({ nodeCount: game.players.length, createdAt: game.createdAt }));
   */
  setTiebreaker(read: (() => Tiebreak | null) | null): void {
    if (read !== null) checkValue('read', read, FUNCTION, 'setTiebreaker()');
    this.#engine.setTiebreaker?.(read);
  }

  /**
   * Sets whether this node may lead. Withdrawing ends its term immediately (`resigned`). Running
   * service calls get up to 10 s to finish before another member takes over.
   */
  setCandidacy(isCandidate: boolean): void {
    checkValue('isCandidate', isCandidate, BOOLEAN, 'setCandidacy()');
    this.#wantsCandidacy = isCandidate;
    const apply = (): void => this.#engine.setCandidacy(this.#wantsCandidacy);
    if (isCandidate || !this.#extension) apply();
    else if (this.#stepDown) void this.#stepDown.then(apply);
    else if (!this.#termEpoch) apply();
    else void this.#stepDownWith('resigned', apply, []).then(apply);
  }

  /**
   * The member that leads, as soon as one does.
   * @throws the reason of `signal` when that aborts; DoyenError when the node has left or failed.
   */
  async waitForLeader(options: { readonly signal?: AbortSignal } = {}): Promise<Member> {
    checkOptions({ signal: SIGNAL }, options, 'waitForLeader()');
    const { signal } = options;
    this.#throwIfClosed(signal);
    if (this.current) return this.current;
    const waiter = withResolvers<Member>();
    this.#waiters.add(waiter);
    try {
      return await abortable(waiter.promise, signal);
    } finally {
      this.#waiters.delete(waiter);
    }
  }

  /**
   * Runs `work` in each term of this node, at once if it leads already. Several calls run
   * independently.
   *
   * - Work that returns keeps the leadership, and is not run again in this term.
   * - Work that throws makes the node resign, and the call rejects with that error. Throwing the
   *   reason of `term.signal` only says that the work stopped with its term.
   * - Work that throws a `FencedError` has learnt that its term is over: the node steps down
   *   (`fenced`), and the work is run again when this node leads again.
   * - Work of a new term waits until that of the old one has settled. After `drainMs` an `overrun`
   *   event fires. If the node leads again meanwhile, it emits a `work-stuck` fault and yields to
   *   another candidate.
   * - If the node uses `state()`, work starts after the newest values have been recovered.
   * - The call resolves when the node leaves, once its work has settled.
   *
   * @throws the reason of `signal` once that aborts and the work has settled; DoyenError `left`
   * when the node has left before; the node's own error when it failed.
   */
  async lead(work: Work, options: LeadOptions = {}): Promise<void> {
    checkValue('work', work, FUNCTION, 'lead()');
    checkOptions(LEAD_RULES, options, 'lead()');
    const { signal, drainMs = DRAIN_MS, fences = [] } = options;
    this.#throwIfClosed(signal);
    const lead = new Lead({
      work,
      drainMs,
      fences,
      engine: this.#engine,
      recovery: () => this.#extension?.recovery,
      overran: (epoch) => {
        this.dispatchEvent(new ReportEvent({ type: 'overrun', epoch }));
        this.#reviewStuckWork();
      },
      settled: (epoch, end) => this.#settled(epoch, end),
    });
    this.#leads.add(lead);
    const abort = (): void => lead.stop(signal?.reason, true);
    signal?.addEventListener('abort', abort);
    this.#begin();
    const rejection = await lead.done;
    this.#leads.delete(lead);
    signal?.removeEventListener('abort', abort);
    if (rejection) throw rejection.error;
  }

  /**
   * Gives up the leadership: interrupts the work of `lead()`, waits until it has settled or its
   * `drainMs` is over, and lets another lead. This node does not lead again before another has, or
   * 10 s have passed. Does nothing when this node does not lead.
   *
   * Resolves when that is done. Work may wait for this call too: when work still runs 500 ms after
   * it was interrupted, the call resolves, and the lead is given up as soon as the work has settled.
   */
  resign(): Promise<void> {
    return this.#unlessLate(this.#resign());
  }

  /**
   * Hands the leadership to a member: interrupts the work of `lead()`, and waits until it has
   * settled or its `drainMs` is over. Resolves when that member leads.
   *
   * Work may wait for this call too: when work still runs 500 ms after it was interrupted, the call
   * resolves before anything is certain, and the member is asked as soon as the work has settled.
   * Whether it took over then shows in `change` events.
   *
   * @throws RangeError when `memberId` names no other member; DoyenError `not-leader`; DoyenError
   * `transfer-failed` when it did not take over: then this node still leads, with `quorum()` in a new
   * epoch, and interrupted work is run anew; DoyenError `leadership-lost` when the term ended meanwhile.
   */
  transfer(memberId: string): Promise<void> {
    return this.#unlessLate(this.#transfer(memberId));
  }

  /** @internal Takes what the engine reports about terms and leaders. */
  handle(event: LeadershipReport): void {
    if (event.type === 'termend') return this.#endTerm(termEndedError(event.epoch, event.reason));
    if (event.type === 'termstart') {
      this.#termEpoch = event.epoch;
      return;
    }
    // This may still tell of an earlier leader, while the term of this node has begun already.
    if (event.epoch === this.#termEpoch) this.#begin();
    if (event.leader) for (const waiter of this.#waiters) waiter.resolve(event.leader);
    this.dispatchEvent(new ReportEvent(event));
    this.#reviewStuckWork();
  }

  /** @internal */
  attach(extension: Extension): void {
    this.#extension = extension;
    if (this.#termEpoch && !this.#isRetired) extension.start();
  }

  /** @internal */
  createTerm(epoch: number): LeadTerm {
    const token = { ...this.#origin, epoch };
    return new LeadTerm({ engine: this.#engine, channels: this.#channels, token });
  }

  /** @internal Ends all leader work before the node leaves. Returns a promise while messages are in flight. */
  retire(): Promise<void> | undefined {
    if (!this.#extension || !this.#holds(this.epoch)) return undefined;
    this.#isRetired = true;
    const error = termEndedError(this.epoch, 'left');
    this.#endTerm(error);
    this.#extension.stop(error);
    return this.#extension.flush();
  }

  /**
   * A leader whose work cannot start yields to another candidate. If there is none it keeps
   * leading, because its services and other work are still useful.
   */
  #reviewStuckWork(): void {
    const isStuck = [...this.#leads].some((lead) => lead.isStuck);
    if (!isStuck) this.#stuckBackoffMs = STUCK_BACKOFF_MS;
    if (!isStuck || !this.#termEpoch) return;
    if (this.#termEpoch > this.#stuckReportedEpoch) {
      this.#stuckReportedEpoch = this.#termEpoch;
      this.#fault(
        'work-stuck',
        `A lead() callback cannot run in term ${this.#termEpoch} because its previous run has not settled. Make it return when term.signal aborts.`,
      );
    }
    if (this.#cancelStuckBackoff) return;
    const engine = this.#engine;
    this.#cancelStuckBackoff = engine.host.timer(() => {
      this.#cancelStuckBackoff = null;
      this.#reviewStuckWork();
    }, this.#stuckBackoffMs);
    const canTakeOver = ({ id, link, candidate }: Member) =>
      link !== 'self' && candidate && engine.responseTimeoutMs(id) > 0;
    if (!engine.members.some(canTakeOver)) return;
    this.#stuckBackoffMs = Math.min(2 * this.#stuckBackoffMs, MAX_STUCK_BACKOFF_MS);
    void this.resign();
  }

  /** @internal The node has left, or failed with `error`. */
  close(error: DoyenError | null): void {
    this.#closed = error ?? leftError();
    this.#cancelStuckBackoff?.();
    for (const waiter of this.#waiters) waiter.reject(this.#closed);
    for (const lead of this.#leads) lead.stop(this.#closed, error !== null);
  }

  /** Has every `lead()` call begin its work in this node's term, unless it runs or is done already. */
  #begin(): void {
    const epoch = this.#termEpoch;
    if (!epoch || this.#isRetired) return;
    this.#extension?.start();
    for (const lead of this.#leads) {
      // Earlier work may have ended the term synchronously.
      if (this.#termEpoch === epoch) lead.begin(this.createTerm(epoch));
    }
  }

  /** Aborts the signals of all work. */
  #endTerm(reason: DoyenError): void {
    this.#termEpoch = 0;
    for (const lead of this.#leads) lead.interrupt(reason);
  }

  #settled(epoch: number, end: WorkEnd): void {
    // Work of an earlier term may fail only now: the node then keeps the term that it has won since.
    if (this.#holds(epoch)) {
      if (end === null) void this.resign();
      // A fence knows a newer leader: this term ends, and the node runs the work again in its next one.
      else if (end > 0) this.#engine.fenced(end);
    }
    this.#begin();
    this.#reviewStuckWork();
  }

  /** Whether this node's term of that epoch goes on, even if it is about to give it up. */
  #holds(epoch: number): boolean {
    return this.epoch === epoch && this.current?.link === 'self';
  }

  /** Refuses a call that comes too late. */
  #throwIfClosed(signal: AbortSignal | undefined): void {
    signal?.throwIfAborted();
    if (this.#closed) throw this.#closed;
    // The engine may have ended before its report of that has had its turn.
    if (this.#engine.state === 'left') throw leftError();
  }

  async #resign(): Promise<void> {
    while (this.#stepDown) await this.#stepDown;
    if (this.#termEpoch) await this.#stepDownWith('resigned', () => this.#engine.resign());
  }

  async #transfer(memberId: string): Promise<void> {
    while (this.#stepDown) await this.#stepDown;
    if (!this.#termEpoch)
      throw new DoyenError('not-leader', 'transfer(): this node is not the leader.');
    if (!this.#engine.members.some(({ id, link }) => id === memberId && link !== 'self')) {
      throw new RangeError(
        `transfer(): memberId must name another member, got ${formatValue(memberId)}`,
      );
    }
    const isDone = await this.#stepDownWith('transferred', () => this.#engine.transfer(memberId));
    if (isDone === undefined)
      throw new DoyenError('leadership-lost', 'transfer(): the term ended before the handover.');
    if (!isDone)
      throw new DoyenError(
        'transfer-failed',
        `transfer(): ${formatValue(memberId)} did not take done. Check that it is a responsive candidate.`,
      );
  }

  /** A node that steps down waits for these: each is of work that runs, and has not overrun. */
  get #drains(): readonly Promise<void>[] {
    return [...this.#leads].flatMap(({ drained }) => drained ?? []);
  }

  /** Settles as `call` does, but resolves sooner when the work is late: the work may wait for this call. */
  #unlessLate(call: Promise<void>): Promise<void> {
    return new Promise((resolve, reject) => {
      const cancel = this.#engine.host.timer(() => {
        if (this.#drains.length > 0 || this.#isDrainingCalls) resolve();
      }, LATE_MS);
      call.finally(cancel).then(resolve, reject);
    });
  }

  /** Interrupts the work, waits for it, and acts if the term is still this node's. */
  async #stepDownWith<T>(
    reason: 'resigned' | 'transferred',
    act: () => T,
    work = this.#drains,
  ): Promise<Awaited<T> | undefined> {
    const epoch = this.#termEpoch;
    const { promise, resolve } = withResolvers<void>();
    this.#stepDown = promise;
    const error = termEndedError(epoch, reason);
    this.#termEpoch = 0;
    const calls = this.#extension?.drain(error);
    this.#endTerm(error);
    this.#isDrainingCalls = calls !== undefined;
    try {
      if (calls || work.length > 0) await Promise.all([calls, ...work]);
      this.#isDrainingCalls = false;
      const flushed = this.#holds(epoch) && this.#extension?.flush();
      if (flushed) await flushed;
      return this.#holds(epoch) ? await act() : undefined;
    } finally {
      this.#stepDown = null;
      resolve();
      // A transfer that failed leaves the term to this node: interrupted work goes on anew.
      if (this.#holds(epoch) && !this.#isRetired) this.#termEpoch = epoch;
      this.#begin();
    }
  }
}

/** The error of a request to a node that has left. */
export function leftError(): DoyenError {
  return new DoyenError('left', 'The node has left its cluster. Call join() to create a new one.');
}

export type LeadershipReport = Extract<
  EngineEvent,
  { readonly type: 'termstart' | 'termend' | 'change' }
>;

const LEAD_RULES: Rules<LeadOptions> = {
  signal: SIGNAL,
  drainMs: DURATION,
  fences: [
    '',
    'an array of fences',
    (value) => Array.isArray(value) && value.every((fence) => hasMethods(fence, 'open')),
  ],
};

const STUCK_BACKOFF_MS = 5000;
const MAX_STUCK_BACKOFF_MS = 300_000;
// Most work has stopped by then.
const LATE_MS = 500;
// Long enough to finish a write, short enough that a resignation is no outage.
const DRAIN_MS = 5000;
