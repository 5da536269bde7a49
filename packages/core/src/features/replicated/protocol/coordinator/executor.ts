import type { Member } from '../../../../base/member.ts';
import { type Json, sizeOf, toJson } from '../../value/json.ts';
import type { Definition } from '../definition.ts';
import type { Environment } from '../environment.ts';
import { type Call, MAX_WINDOW_BYTES, MAX_WINDOW_CALLS, type Message } from '../messages.ts';
import {
  type Caller,
  type CallerRecord,
  findCaller,
  lastIndexOf,
  MAX_ACTION_BYTES,
  type Snapshot,
  type Timer,
} from '../snapshot.ts';
import { messageOf, runAction } from './actions.ts';

interface Queue {
  readonly from: Caller;
  readonly calls: { readonly call: Call; readonly seenIndex: number }[];
  bytes: number;
}

/** Queues calls while a step is in flight, and runs each at most once, in its caller's order (R7). */
export class Executor {
  readonly #env: Environment;
  /** The nonempty queues by instance, in round-robin order. */
  readonly #queues = new Map<string, Queue>();

  constructor(env: Environment) {
    this.#env = env;
  }

  /** Calls that are out of order or do not fit are dropped. The caller sends them again. */
  enqueue({ id, instance, meta }: Member, message: Message<'calls'>, head: Snapshot): void {
    const from = { id, instance, ...(meta !== undefined && { meta: copyMeta(meta) }) };
    const queue = this.#queues.get(instance) ?? { from, calls: [], bytes: 0 };
    let lastId = queue.calls.at(-1)?.call.id ?? findCaller(head, instance)?.id ?? 0;
    // An earlier message was lost. The table keeps only a caller's last id, so if these calls ran
    // first, the lost ones would later be taken for duplicates and never run.
    if (message.previousId > lastId) return;
    for (const call of message.calls) {
      if (call.id <= lastId) continue;
      if (queue.calls.length >= MAX_WINDOW_CALLS || queue.bytes >= MAX_WINDOW_BYTES) break;
      queue.calls.push({ call, seenIndex: message.seenIndex });
      queue.bytes += sizeOf(call);
      lastId = call.id;
      this.#queues.set(instance, queue);
    }
  }

  /**
   * Runs one step's worth of due timers and queued calls.
   *
   * @param settledIdOf - The id up to which a caller no longer needs its outcomes.
   */
  run(
    start: Snapshot,
    definition: Definition,
    settledIdOf: (instance: string) => number,
  ): Snapshot {
    let snapshot = this.#runTimers(start, definition);
    if (this.#queues.size === 0) return snapshot;
    snapshot = releaseOutcomes(snapshot, settledIdOf);
    const budget = new StepBudget(this.#env);
    // A queue that is set again goes to the back, where this loop visits it again.
    for (const [instance, queue] of this.#queues) {
      if (budget.isSpent) break;
      const record = findCaller(snapshot, instance);
      // Outcomes stay in the snapshot until their caller has seen them. One that has stopped
      // acknowledging has to wait, or its results would push other callers out of the table.
      const isBacklogged = record && sizeOf(record.outcomes) > MAX_ACTION_BYTES;
      if (isBacklogged && this.#env.members.some((member) => member.instance === instance))
        continue;
      this.#queues.delete(instance);
      const next = queue.calls.shift();
      // A caller without a record is either new or was evicted. If it has not seen the state up to
      // the last eviction, this may be a retransmission of a call that ran, so drop it (R8). The
      // caller rejects such calls itself once it catches up.
      if (!next || isBacklogged || (!record && next.seenIndex < snapshot.horizon)) continue;
      queue.bytes -= sizeOf(next.call);
      if (queue.calls.length > 0) this.#queues.set(instance, queue);
      snapshot = runCall(snapshot, definition, next.call, queue.from);
      budget.spend(sizeOf(next.call) + sizeOf(findCaller(snapshot, instance)?.outcomes.at(-1)));
    }
    return evictCallers(snapshot);
  }

  /** A timer is removed in the step that runs it, so it takes effect once (R10). */
  #runTimers(start: Snapshot, definition: Definition): Snapshot {
    let snapshot = start;
    const budget = new StepBudget(this.#env);
    while (!budget.isSpent && (snapshot.timers[0]?.dueAt ?? Infinity) <= snapshot.time) {
      const [timer, ...timers] = snapshot.timers as [Timer, ...Timer[]];
      const origin = { from: timer.from, isTimer: true };
      const execution = runAction({ ...snapshot, timers }, definition, timer, origin);
      snapshot = execution.snapshot;
      budget.spend(sizeOf(timer));
      if (!('thrown' in execution.outcome)) continue;
      const { thrown } = execution.outcome;
      this.#env.fault(
        'timer-failed',
        `The timer for ${definition.name}.${timer.name}() failed and will not run again: ${messageOf(thrown)}`,
        thrown,
      );
    }
    return snapshot;
  }
}

/** Keeps a step small and short enough for the leader to stay responsive. */
class StepBudget {
  isSpent = false;
  readonly #env: Environment;
  readonly #deadline: number;
  #bytes = 0;

  constructor(env: Environment) {
    this.#env = env;
    this.#deadline = env.now() + STEP_MS;
  }

  spend(bytes: number): void {
    this.#bytes += bytes;
    this.isSpent = this.#bytes >= STEP_BYTES || this.#env.now() >= this.#deadline;
  }
}

/** The outcome enters the snapshot together with the change, so it survives a failover too. */
function runCall(before: Snapshot, definition: Definition, call: Call, from: Caller): Snapshot {
  const { snapshot, outcome } = runAction(before, definition, call, { from, isTimer: false });
  const payload = 'thrown' in outcome ? { error: outcome.error } : outcome;
  const position = { id: call.id, index: lastIndexOf(snapshot) };
  const old = findCaller(snapshot, from.instance);
  const outcomes = [...(old?.outcomes ?? []), { ...position, ...payload }];
  const record = { instance: from.instance, ...position, outcomes };
  const callers = old
    ? snapshot.callers.map((caller) => (caller === old ? record : caller))
    : [...snapshot.callers, record];
  return { ...snapshot, callers };
}

function releaseOutcomes(snapshot: Snapshot, settledIdOf: (instance: string) => number): Snapshot {
  const callers = snapshot.callers.map((caller) => {
    const settledId = settledIdOf(caller.instance);
    if ((caller.outcomes[0]?.id ?? Infinity) > settledId) return caller;
    return { ...caller, outcomes: caller.outcomes.filter(({ id }) => id > settledId) };
  });
  return { ...snapshot, callers };
}

/** Evicts the least recent callers, and records how far back the table can be trusted (R8). */
function evictCallers(snapshot: Snapshot): Snapshot {
  let { callers, horizon } = snapshot;
  while (callers.length > MAX_CALLER_RECORDS || sizeOf(callers) > MAX_CALLER_TABLE_BYTES) {
    const oldest: CallerRecord = callers.reduce((a, b) => (a.index < b.index ? a : b));
    callers = callers.filter((caller) => caller !== oldest);
    horizon = oldest.index;
  }
  return { ...snapshot, callers, horizon };
}

/** Metadata that a snapshot cannot hold, such as a `__proto__` key, must not block the caller. */
function copyMeta(meta: unknown): Json {
  try {
    return toJson(meta, { operation: 'call.from', label: 'meta', maxBytes: MAX_ACTION_BYTES });
  } catch {
    // The action still runs, and sees a caller without metadata.
    return null;
  }
}

const STEP_MS = 25;
const STEP_BYTES = 256 * 1024;
const MAX_CALLER_RECORDS = 1024;
const MAX_CALLER_TABLE_BYTES = 4 * 1024 * 1024;
