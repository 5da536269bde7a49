import { DoyenError } from '../../base/error.ts';
import { byteLength, isName } from '../../base/validation.ts';
import { clusterOf, type Definition, labelOf } from './definition.ts';

/** Makes a resource permanently unusable. */
export interface KeyProblem {
  readonly error: DoyenError;
  /** Whether the key is `null` or `undefined`, as it is in a page that is waiting for its login. */
  readonly isMissing: boolean;
}

/** The error never quotes the key, which may be a token (H11). */
export function checkKey(definition: Definition, key: unknown): KeyProblem | undefined {
  if (typeof key === 'string' && isName(clusterOf(definition.name, key))) return undefined;

  const isMissing = key === undefined || key === null;
  const message = `${labelOf(definition)}: ${isMissing ? MISSING_KEY : describeKey(key)}`;
  return { error: new DoyenError('invalid-value', message), isMissing };
}

function describeKey(key: unknown): string {
  return typeof key === 'string'
    ? `the name and the key must be valid Unicode of at most 121 bytes together, and the key has ${byteLength(key)}. Use an id, and never a token.`
    : `the key must be a string, but its type is ${typeof key}. Pass a string, as in resource(String(user.id)).`;
}

const MISSING_KEY =
  'the key is missing. Call the resource with the id of whoever is logged in, as in resource(user.id). If it is the same for every user, pass keyed: false instead.';
