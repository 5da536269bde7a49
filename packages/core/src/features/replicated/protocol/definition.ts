import { DoyenError } from '../../../base/error.ts';
import { formatValue } from '../../../base/validation.ts';
import type { Actions } from '../types.ts';
import { type Json, toJson } from '../value/json.ts';
import { type Invocation, MAX_ACTION_BYTES, MAX_STATE_BYTES } from './snapshot.ts';

/** The application's code for a state. */
export interface Definition {
  readonly name: string;
  readonly initialValue: Json;
  readonly actions: Actions<unknown>;
  readonly version: number;
  readonly migrate: ((previous: unknown, previousVersion: number) => unknown) | undefined;
}

/** @throws DoyenError `invalid-value` or `too-large`. */
export function createInvocation(state: string, name: string, input: unknown): Invocation {
  if (input === undefined) return { name };
  const limits = { operation: `${state}.${name}()`, label: 'input', maxBytes: MAX_ACTION_BYTES };
  return { name, input: toJson(input, limits) };
}

export function toStateValue(value: unknown, operation: string, base?: Json): Json {
  if (typeof value !== 'object' || value === null) {
    throw new TypeError(
      `${operation}: the state must be an object or an array, such as { count: 0 }, got ${formatValue(value)}`,
    );
  }
  return toJson(value, { operation, label: 'state', maxBytes: MAX_STATE_BYTES }, base);
}

export function outdatedError({ name, version }: Definition, stateVersion: number): DoyenError {
  return new DoyenError(
    'outdated-version',
    `${formatValue(name)} is at version ${stateVersion}, but this member's code is version ${version}. Reload or upgrade it.`,
  );
}
