// If a page has a `user`, its instance starts with a hash of that user (D27). Ballots, calls and
// relays all name an instance, so the server can check them against a login without a lookup table,
// even weeks after the page has closed.
import { shortHash } from '../base.ts';
import type { Caller } from './snapshot.ts';

/**
 * Returns the prefix of a user's instances. The user is hashed as JSON, which escapes lone
 * surrogates. Otherwise, users that differ only in those would get the same prefix.
 */
export const instancePrefixOf = (user: string): string =>
  shortHash(JSON.stringify(user)) + SEPARATOR;

/**
 * The prefix that names an instance's user. Empty for a server, and for a page without a `user`.
 */
export const prefixIn = (instance: string): string =>
  instance.slice(0, instance.indexOf(SEPARATOR) + 1);

export const belongsTo = (instance: string, user: string): boolean =>
  hasPrefix(instance, instancePrefixOf(user));

/**
 * Returns a test for the callers that are pages of `user`. The name alone is not enough: a replay
 * with a high id for someone else's instance would make all of that page's offline calls look like
 * duplicates.
 */
export function isPageOf(user: string): (caller: Caller) => boolean {
  const prefix = instancePrefixOf(user);
  return (caller) => caller.user === user && hasPrefix(caller.instance, prefix);
}

/**
 * Also limits what follows the prefix. A visitor could otherwise invent very long instances, and
 * make the caller table too large to send.
 */
const hasPrefix = (instance: string, prefix: string): boolean =>
  instance.startsWith(prefix) && /^[\w-]{1,32}$/.test(instance.slice(prefix.length));

const SEPARATOR = '.';
