import { DoyenError, formatValue, type Member } from '../base.ts';
import type { Actions } from '../types.ts';
import { isObject, type Json, type JsonLimits, toJson } from '../value/json.ts';
import type { Ballot } from './ballot.ts';
import { EMPTY_CALLER_TABLE } from './callers.ts';
import { EMPTY_LOG } from './log.ts';
import {
  type Caller,
  type Invocation,
  MAX_ACTION_BYTES,
  MAX_CALLER_META_BYTES,
  MAX_STATE_BYTES,
  type Snapshot,
} from './snapshot.ts';

/** The application's code for a state. */
export interface Definition {
  /** The function that the application has called, such as `joinRoom()`, for error messages. */
  readonly operation: string;
  readonly name: string;
  readonly initialValue: Json;
  readonly actions: Actions<unknown>;
  /** The actions whose replays are not checked for conflicts. */
  readonly overwrite: readonly string[];
  readonly version: number;
  /** Replaces the user that is derived from the device. */
  readonly user: string | undefined;
  readonly persist: boolean;
  readonly migrate: ((previous: unknown, previousVersion: number) => unknown) | undefined;
}

/** @throws DoyenError `invalid-value` or `too-large`. */
export function createInvocation(state: string, name: string, input: unknown): Invocation {
  if (input === undefined) return { name };
  const limits = { operation: `${state}.${name}()`, label: 'input', maxBytes: MAX_ACTION_BYTES };
  return { name, input: toJson(input, limits) };
}

/** The snapshot from which a new state starts. */
export function initialSnapshot(definition: Definition, ballot: Ballot, time: number): Snapshot {
  const { initialValue: value, version } = definition;
  const header = { ballot, step: 0, fork: ballot, voters: [], version, provisional: null };
  return {
    ...header,
    ...EMPTY_CALLER_TABLE,
    index: 0,
    stake: 0,
    value,
    time,
    timers: [],
    log: EMPTY_LOG,
  };
}

/** The top-level fields of the initial value that a state lacks. Arrays have no fields. */
export function missingFields(value: Json, initialValue: Json): string[] {
  if (!isObject(value) || !isObject(initialValue)) return [];
  return Object.keys(initialValue).filter((field) => !Object.hasOwn(value, field));
}

export function toStateValue(value: unknown, operation: string): Json {
  if (typeof value !== 'object' || value === null) {
    throw new TypeError(
      `${operation}: the state must be an object or an array, such as { count: 0 }, got ${formatValue(value)}`,
    );
  }
  return toJson(value, stateLimits(operation));
}

export function stateLimits(operation: string): JsonLimits {
  return { operation, label: 'state', maxBytes: MAX_STATE_BYTES };
}

export function outdatedError({ name, version }: Definition, stateVersion: number): DoyenError {
  return new DoyenError(
    'outdated-version',
    `${formatValue(name)} is at version ${stateVersion}, but this member's code is version ${version}. Reload or upgrade it. To roll back a deploy, raise version instead of lowering it.`,
  );
}

export function callerOf({ id, instance, meta }: Member, user: string): Caller {
  return { id, instance, user, ...(meta !== undefined && { meta: copyMeta(meta) }) };
}

/** Metadata that a snapshot cannot hold, such as a `__proto__` key, must not block the caller. */
function copyMeta(meta: unknown): Json {
  try {
    return toJson(meta, { operation: 'call.from', label: 'meta', maxBytes: MAX_CALLER_META_BYTES });
  } catch {
    // The action still runs, and sees a caller without metadata.
    return null;
  }
}
