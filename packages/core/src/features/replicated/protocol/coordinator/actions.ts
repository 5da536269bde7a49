// Runs the application's code. Each function takes a snapshot and returns the next one.
import { Immer } from 'immer';
import { DoyenError } from '../../../../base/error.ts';
import { serializeThrown } from '../../../../base/thrown.ts';
import { checkValue, formatValue, hasMethods, type Rule } from '../../../../base/validation.ts';
import type { ActionContext } from '../../types.ts';
import { type Json, mutableCopy, sizeOf, toJson } from '../../value/json.ts';
import type { Definition } from '../definition.ts';
import { createInvocation, toStateValue } from '../definition.ts';
import {
  advanceIndex,
  type Caller,
  type Invocation,
  MAX_ACTION_BYTES,
  MAX_STATE_BYTES,
  type Snapshot,
  type Timer,
} from '../snapshot.ts';

export interface Execution {
  readonly snapshot: Snapshot;
  readonly outcome: { readonly result?: Json } | { readonly thrown: unknown; readonly error: Json };
}

/** Runs one action completely or not at all. Either way it takes the next index (R9). */
export function runAction(
  before: Snapshot,
  definition: Definition,
  invocation: Invocation,
  origin: { readonly from: Caller; readonly isTimer: boolean },
): Execution {
  const snapshot = advanceIndex(before);
  const operation = `${definition.name}.${invocation.name}()`;
  let { timers } = snapshot;
  let isRunning = true;
  let error: Json | undefined;
  const after: ActionContext['after'] = (delayMs, name, input) => {
    if (!isRunning) throw asyncError(operation);
    checkValue('delayMs', delayMs, DELAY, 'call.after()');
    findAction(definition, name);
    const dueAt = snapshot.time + Math.max(1, Math.ceil(delayMs));
    const timer = { ...createInvocation(definition.name, name, input), dueAt, from: origin.from };
    timers = insertTimer(timers, timer, operation);
  };
  try {
    const action = findAction(definition, invocation.name);
    const from = mutableCopy(origin.from) as Caller;
    const call = { from, isTimer: origin.isTimer, now: snapshot.time, after };
    let outcome = {};
    // Measuring a value lets `toJson()` reuse its unchanged parts, which `diff()` then skips.
    sizeOf(snapshot.value);
    const produced = immer.produce(snapshot.value as unknown, (draft) => {
      // The result or error may contain drafts, which are revoked when this callback returns.
      try {
        const result = action.call(definition.actions, draft, mutableCopy(invocation.input), call);
        rejectPromise(result, operation);
        const limits = { operation, label: 'result', maxBytes: MAX_ACTION_BYTES };
        if (result !== undefined) outcome = { result: toJson(result, limits) };
      } catch (thrown) {
        error = serializeError(thrown, operation);
        throw thrown;
      }
    });
    const value = toStateValue(produced, operation, snapshot.value);
    checkTotalSize(value, timers, operation);
    return { snapshot: { ...snapshot, value, timers }, outcome };
  } catch (thrown) {
    return { snapshot, outcome: { thrown, error: error ?? serializeError(thrown, operation) } };
  } finally {
    isRunning = false;
  }
}

/**
 * Upgrades a snapshot to the definition's version (R14).
 *
 * @throws DoyenError `migration-failed`.
 */
export function migrate(snapshot: Snapshot, definition: Definition): Snapshot {
  const { name, version } = definition;
  if (snapshot.version === version || !definition.migrate) return { ...snapshot, version };
  try {
    const migrated = definition.migrate(mutableCopy(snapshot.value), snapshot.version);
    rejectPromise(migrated, 'migrate()');
    const value = toStateValue(migrated, 'migrate()');
    checkTotalSize(value, snapshot.timers, 'migrate()');
    return { ...advanceIndex(snapshot), value, version };
  } catch (cause) {
    throw new DoyenError(
      'migration-failed',
      `Could not migrate ${formatValue(name)} from version ${snapshot.version} to ${version}, so the state is unchanged. Fix migrate(): ${messageOf(cause)}`,
      { cause },
    );
  }
}

/** Converts anything that an action can throw to JSON. Never throws. */
function serializeError(thrown: unknown, operation: string): Json {
  const convert = (value: unknown) =>
    toJson(value, { operation, label: 'error', maxBytes: MAX_ACTION_BYTES });
  try {
    const error = serializeThrown(thrown, convert);
    if (error.kind !== 'error') return convert(error);
    // Outcomes go to every replica and journal, and a stack is larger than the rest of a step.
    return convert({ ...error, fields: error.fields.filter(([key]) => key !== 'stack') });
  } catch {
    const message = `${operation} threw a value that is not JSON or is too large. Throw an Error.`;
    return serializeError(new DoyenError('invalid-value', message), operation);
  }
}

export function messageOf(thrown: unknown): string {
  try {
    return thrown instanceof Error ? thrown.message : formatValue(thrown);
  } catch {
    // An action can throw a draft, which cannot be inspected afterward.
    return 'an unreadable value';
  }
}

function findAction({ name: state, actions }: Definition, name: string) {
  const action = typeof name === 'string' && Object.hasOwn(actions, name) && actions[name];
  if (action) return action;
  throw new DoyenError(
    'method-not-found',
    `${formatValue(state)} has no action ${formatValue(name)} on the member that runs it. Check the name. Raise version when you add an action, and keep old actions that timers or older members still use.`,
  );
}

function insertTimer(timers: readonly Timer[], timer: Timer, operation: string): Timer[] {
  if (timers.length >= MAX_TIMERS) {
    throw new DoyenError(
      'too-large',
      `${operation}: a state can have at most ${MAX_TIMERS} timers. Let one timer process many items.`,
    );
  }
  const at = timers.findLastIndex(({ dueAt }) => dueAt <= timer.dueAt) + 1;
  return [...timers.slice(0, at), timer, ...timers.slice(at)];
}

function checkTotalSize(value: Json, timers: readonly Timer[], operation: string): void {
  if (timers.length === 0 || sizeOf(value) + sizeOf(timers) <= MAX_STATE_BYTES) return;
  throw new DoyenError(
    'too-large',
    `${operation}: the state and its timers exceed ${MAX_STATE_BYTES} bytes of JSON. Pass ids to timers instead of data.`,
  );
}

function rejectPromise(result: unknown, operation: string): void {
  if (!hasMethods(result, 'then')) return;
  // It is likely to fail on the revoked draft, which would be an unhandled rejection.
  Promise.resolve(result).catch(() => undefined);
  throw asyncError(operation);
}

function asyncError(operation: string): DoyenError {
  return new DoyenError(
    'async-action',
    `${operation} must be synchronous. Do asynchronous work before the call, and pass its result as the input.`,
  );
}

/** A private instance ignores the application's immer settings. `toJson()` does the freezing. */
const immer = new Immer({ autoFreeze: false });
const DELAY: Rule = {
  type: 'number',
  expected: 'from 0 to 2^50 milliseconds',
  isMet: (value) => typeof value === 'number' && value >= 0 && value <= 2 ** 50,
};
const MAX_TIMERS = 10_000;
