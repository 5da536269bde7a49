import {
  ANYTHING,
  checkOptions,
  FUNCTION,
  hasMethods,
  integer,
  type Rules,
} from '../../base/validation.ts';
import type { Locks } from '../../platform/locks.ts';
import { readSecret } from '../secret.ts';

/** Options for `broadcastChannel()`. */
export interface BroadcastChannelOptions {
  /**
   * The prefix for all channel and lock names: 1 to 64 letters, digits, `_`, `.` or `-`, not
   * starting with `-`. Clusters with different prefixes are isolated from each other.
   * @defaultValue `'doyen'`
   */
  readonly name?: string;
  /**
   * Links only to nodes in the private room with this secret. A node needs it only if none of its
   * other transports has the secret, as in a worker that joins its page's WebRTC room. It is no
   * defense against other scripts of the origin. The tabs of a `joinRoom()` with a `user` link only
   * to each other, so add a `broadcastChannel()` for such a worker in `wrapTransport`.
   * @defaultValue `'none'`
   */
  readonly secret?: string;
  /**
   * The maximum number of links. At the limit, the node reports one `links-exhausted` fault and
   * reaches further members through relays. @defaultValue 64
   */
  readonly maxLinks?: number;
  /** @internal Replaces the global in tests. */
  readonly BroadcastChannel?: typeof BroadcastChannel;
  /** @internal Replaces `navigator.locks` in tests, where `null` means none. */
  readonly locks?: Locks | null;
}

export type ResolvedOptions = BroadcastChannelOptions &
  Required<Pick<BroadcastChannelOptions, 'name' | 'maxLinks'>>;

/** Applies defaults. @throws TypeError or RangeError if an option is unknown or invalid. */
export function resolveOptions(options: BroadcastChannelOptions): ResolvedOptions {
  checkOptions(RULES, options, 'broadcastChannel()');
  const { secret: given, ...others } = options;
  const secret = 'secret' in options ? readSecret(given, 'broadcastChannel()') : undefined;
  return {
    ...others,
    ...(secret && { secret }),
    name: options.name ?? 'doyen',
    maxLinks: options.maxLinks ?? MAX_LINKS,
  };
}

const RULES: Rules<BroadcastChannelOptions> = {
  name: {
    type: 'string',
    expected: '1 to 64 letters, digits, "_", "." or "-", not starting with "-"',
    isMet: (value) => typeof value === 'string' && /^[\w.][\w.-]{0,63}$/.test(value),
  },
  secret: ANYTHING,
  maxLinks: /* @__PURE__ */ integer(1),
  BroadcastChannel: FUNCTION,
  locks: {
    expected: 'null or an object with request and query',
    isMet: (value) => value === null || hasMethods(value, 'request', 'query'),
  },
};

/** Well above a realistic tab count. Each link costs a channel and a pending lock request. */
const MAX_LINKS = 64;
