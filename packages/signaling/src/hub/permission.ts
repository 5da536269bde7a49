import {
  checkOptions,
  formatValue,
  isObject,
  isText,
  type Rule,
  type Rules,
} from '../protocol/option-check.ts';
import { isRoomId } from '../protocol/protocol.ts';
import type { Removal } from './hub.ts';

/** `authorize` may give this in place of `true`, to let a client in and say who it is, or for how long. */
export interface Permission {
  /**
   * Your name for the user, 1 to 256 characters. What limits an address then limits each user too, wherever it
   * comes from, and `remove()` finds the user by it.
   */
  readonly user?: string;
  /**
   * Time in ms since 1970 at which the permission ends. The server then closes the socket, and the client comes back
   * with a fresh token.
   */
  readonly expiresAt?: number;
}

const MAX_USER_LENGTH = 256;
// Later than any number of seconds since 1970, for which a time in ms may be mistaken.
const MIN_TIME_MS = 10 ** 11;

const NAME: Rule = [
  'string',
  `1 to ${MAX_USER_LENGTH} characters`,
  (name) => isText(name) && name !== '' && name.length <= MAX_USER_LENGTH,
];

const PERMISSION: Rules<Permission> = {
  user: NAME,
  expiresAt: [
    'number',
    'a time in ms since 1970',
    (time) => Number.isSafeInteger(time) && Number(time) > MIN_TIME_MS,
  ],
};

const REMOVAL: Rules<Removal> = {
  room: ['string', '22 to 64 characters of base64url', (room) => isText(room) && isRoomId(room)],
  user: NAME,
  peer: NAME,
};

/**
 * Reads what `authorize` gave; `undefined` when it refuses.
 *
 * @throws TypeError or RangeError for anything but a boolean or a permission, such as a `Response`.
 */
export function readPermission(given: unknown): Permission | undefined {
  if (!given) return undefined;
  if (given === true) return {};
  checkFields(
    'authorize must give a boolean or { user, expiresAt }',
    PERMISSION,
    given,
    'authorize()',
  );
  return given as Permission;
}

/** @throws TypeError or RangeError for anything that names no members. */
export function checkRemoval(given: unknown): asserts given is Removal {
  checkFields(
    'members to remove must be { room, user, peer }, or some of these',
    REMOVAL,
    given,
    'remove()',
  );
}

/**
 * Refuses a field that is undefined, too: an application that does not know a user would otherwise let in every client,
 * or remove every member.
 */
function checkFields<Fields>(
  expectation: string,
  rules: Rules<Fields>,
  given: unknown,
  operation: string,
): void {
  const names = Object.keys(Object(given)) as (keyof Fields)[];
  if (!isObject(given) || names.length === 0)
    throw new TypeError(`${expectation}, got ${formatValue(given)}`);
  checkOptions(rules, given, names, operation);
}
