import { DoyenError } from '../../../../base/error.ts';
import { deserializeThrown, type Thrown } from '../../../../base/thrown.ts';
import { type Json, mutableCopy, sizeOf } from '../../value/json.ts';
import { ownerOf } from '../ballot.ts';
import type { Environment } from '../environment.ts';
import { type Call, MAX_WINDOW_BYTES, MAX_WINDOW_CALLS } from '../messages.ts';
import { Retry } from '../retry.ts';
import { findCaller, type Invocation, lastIndexOf, type Snapshot } from '../snapshot.ts';
import { ResolvedCalls } from './resolved-calls.ts';

export interface Waiter {
  readonly timeoutMs: number;
  resolve(result: unknown): void;
  reject(error: unknown): void;
}

interface PendingCall extends Waiter {
  readonly call: Call;
  deadline: number;
  /**
   * The last committed action when the call was first sent, or `null` if it never was. The call can
   * only have run after that index. Sent calls always precede unsent ones.
   */
  sentAfterIndex: number | null;
}

/**
 * Sends this member's calls until it sees their outcomes in a committed snapshot. There is no other
 * reply, so a call never resolves before its effect is visible (R7).
 */
export class ActionClient {
  /** The newest snapshot that the application has seen. */
  published: Snapshot | null = null;
  readonly #env: Environment;
  readonly #resolved: ResolvedCalls | null;
  readonly #retry: Retry;
  /** Ordered by id. */
  readonly #pending = new Set<PendingCall>();
  #pendingBytes = 0;
  #lastId = 0;
  /** The last call that was sent in the published ballot. */
  #sentId = 0;
  #nextDeadline = Infinity;
  #activeAt = Infinity;

  constructor(env: Environment, canFork: boolean) {
    this.#env = env;
    this.#resolved = canFork ? new ResolvedCalls(env.self) : null;
    this.#retry = new Retry(env);
  }

  get pendingCount(): number {
    return this.#pending.size;
  }

  /** The id up to which every call has settled. */
  get settledId(): number {
    const [oldest] = this.#pending;
    return oldest ? oldest.call.id - 1 : this.#lastId;
  }

  /**
   * Queues a call, and returns a function that abandons it.
   *
   * @throws DoyenError `busy`.
   */
  submit(invocation: Invocation, waiter: Waiter): (reason: unknown) => void {
    const call = { id: ++this.#lastId, ...invocation };
    const bytes = this.#pendingBytes + sizeOf(call);
    if (this.#pending.size >= MAX_PENDING_ACTIONS || bytes > MAX_PENDING_ACTION_BYTES) {
      throw new DoyenError(
        'busy',
        `${this.#describe(call)} was not sent: ${this.#pending.size} actions with ${this.#pendingBytes} bytes are already pending. Await some of them first.`,
      );
    }
    this.#discountPause();
    const deadline = this.#env.now() + waiter.timeoutMs;
    const pending = { ...waiter, call, deadline, sentAfterIndex: null };
    this.#pending.add(pending);
    this.#pendingBytes = bytes;
    this.#nextDeadline = Math.min(this.#nextDeadline, deadline);
    return (reason) => this.#remove(pending).reject(reason);
  }

  /** Shows a committed snapshot to the application, and settles the calls that it contains. */
  publish(snapshot: Snapshot): void {
    const previous = this.published;
    this.published = snapshot;
    if (snapshot.ballot !== previous?.ballot) this.#sentId = 0;
    const rollback = (previous && this.#resolved?.rollBack(previous, snapshot)) ?? null;
    const record = findCaller(snapshot, this.#env.self);
    const outcomes = new Map(record?.outcomes.map((outcome) => [outcome.id, outcome]));
    for (const pending of this.#pending) {
      if (pending.sentAfterIndex === null) break;
      // An index on the discarded fork can be above the winner's horizon by coincidence. A call
      // that ran there and was evicted would then look as if it had never run, and run twice.
      if (rollback) pending.sentAfterIndex = 0;
      const { call } = pending;
      const outcome = outcomes.get(call.id);
      if (!outcome) {
        // The call may have run without leaving an outcome: either the record is past it, or the
        // record could have been evicted since it was sent. Resending would risk a second run (R8).
        const isForgotten = record
          ? call.id <= record.id
          : pending.sentAfterIndex < snapshot.horizon;
        if (isForgotten) this.#remove(pending).reject(this.#forgottenError(call));
        continue;
      }
      this.#remove(pending);
      this.#retry.restart(Math.min(this.#pendingBytes, MAX_WINDOW_BYTES));
      if (outcome.error !== undefined) pending.reject(this.#deserializeError(outcome.error, call));
      else {
        this.#resolved?.add(call, outcome.index);
        pending.resolve(mutableCopy(outcome.result));
      }
    }
    this.#env.publish(snapshot.value, rollback);
  }

  /** Sends calls only to a ballot that has shown which earlier calls it already contains. */
  send(coordinator: string | null): void {
    const { published } = this;
    if (!published || ownerOf(published.ballot) !== coordinator || this.#pending.size === 0) return;
    const window: PendingCall[] = [];
    let bytes = 0;
    for (const pending of this.#pending) {
      if (window.length >= MAX_WINDOW_CALLS || bytes >= MAX_WINDOW_BYTES) break;
      window.push(pending);
      bytes += sizeOf(pending.call);
    }
    if (this.#sentId <= this.settledId) this.#retry.restart(bytes);
    else if (this.#retry.attempt(bytes)) this.#sentId = 0;
    const start = window.findIndex(({ call }) => call.id > this.#sentId);
    if (start < 0) return;
    const seenIndex = lastIndexOf(published);
    const calls: Call[] = [];
    for (const pending of window.slice(start)) {
      pending.sentAfterIndex ??= seenIndex;
      calls.push(pending.call);
      this.#sentId = pending.call.id;
    }
    const previousId = window[start - 1]?.call.id ?? 0;
    const { ballot } = published;
    this.#env.send(coordinator, { type: 'calls', ballot, seenIndex, previousId, calls });
  }

  /** Rejects overdue calls. `explain` returns a sentence about the likely cause. */
  expire(explain: () => string): void {
    this.#discountPause();
    if (!this.#env.isDue(this.#nextDeadline)) return;
    this.#nextDeadline = Infinity;
    for (const pending of this.#pending) {
      if (!this.#env.isDue(pending.deadline)) {
        this.#nextDeadline = Math.min(this.#nextDeadline, pending.deadline);
        continue;
      }
      const effect = pending.sentAfterIndex === null ? 'did not run' : 'may still take effect';
      const summary = `${this.#describe(pending.call)} timed out after ${pending.timeoutMs / 1000} s`;
      this.#remove(pending).reject(
        new DoyenError('timeout', `${summary} and ${effect}. ${explain()}.`),
      );
    }
  }

  rejectUnsent(error: DoyenError): void {
    for (const pending of this.#pending)
      if (pending.sentAfterIndex === null) this.#remove(pending).reject(error);
  }

  rejectAll(error: DoyenError): void {
    for (const pending of this.#pending) this.#remove(pending).reject(error);
  }

  /** A call cannot make progress while this member shows a dialog or sleeps. */
  #discountPause(): void {
    const now = this.#env.now();
    const pausedMs = now - this.#activeAt - PAUSE_THRESHOLD_MS;
    this.#activeAt = now;
    if (pausedMs > 0) for (const pending of this.#pending) pending.deadline += pausedMs;
  }

  #remove(pending: PendingCall): Waiter {
    if (this.#pending.delete(pending)) this.#pendingBytes -= sizeOf(pending.call);
    return pending;
  }

  #deserializeError(error: Json, call: Call): unknown {
    try {
      return deserializeThrown(mutableCopy(error) as Thrown);
    } catch (cause) {
      const message = `${this.#describe(call)} failed, and its error could not be deserialized.`;
      return new DoyenError('invalid-value', message, { cause });
    }
  }

  #forgottenError(call: Call): DoyenError {
    return new DoyenError(
      'leader-lost',
      `${this.#describe(call)} may have run, but this member fell so far behind that the outcome is no longer known. Check the state before you retry.`,
    );
  }

  #describe({ name }: Call): string {
    return `${this.#env.name}.${name}()`;
  }
}

/** Longer than the time between two polls, even in a hidden tab. */
const PAUSE_THRESHOLD_MS = 2000;
const MAX_PENDING_ACTIONS = 10_000;
const MAX_PENDING_ACTION_BYTES = 16 * 1024 * 1024;
