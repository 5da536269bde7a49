import { checkOptions, checkValue, FUNCTION, NAME } from '../../../base/validation.ts';
import { COMMON_RULES, defineResource } from '../shared.ts';
import type { FactoryResult } from '../types.ts';
import { createFeed } from './tab-feed.ts';
import type { FeedFactory, FeedOptions, SharedFeed } from './types.ts';

/**
 * Shares one connection to a server that can replay its events from a cursor. Each listener gets
 * every event after its snapshot once and in order, whichever tabs open, close, crash or freeze.
 *
 * The server must replay exactly what follows `after`, and never reuse a cursor. Connecting must
 * consume nothing there, because a listener that is far behind catches up on an extra connection.
 *
 * Like `shared()`, it starts nothing until it is used, and belongs at module level. It supports
 * neither `inWorker()` nor topics.
 *
 * @param name - Identifies the feed within the origin. Change it when cursors change their meaning.
 * @param connect - Opens a connection in the leading tab, and may return methods or a cleanup.
 * @param options - `compare`, and the options of `shared()` except `initial`.
 * @returns A function that returns the handle for a key, such as the id of whoever is logged in.
 * With `keyed: false`, it is the handle itself.
 * @throws TypeError or RangeError for an invalid argument.
 * @example
 * const orders = sharedFeed('orders', async ({ key, after, emit, fail, signal }) => {
 *   const socket = new WebSocket(`${urlFor(key)}?after=${encodeURIComponent(after ?? '')}`);
 *   socket.onmessage = ({ data }) => {
 *     const order = JSON.parse(data);
 *     emit(order, order.seq); // your server's number for this change, and not the order's id
 *   };
 *   socket.onclose = fail;
 *   signal.onabort = () => socket.close();
 *   await new Promise((resolve) => (socket.onopen = resolve));
 * }, { compare: (a, b) => Number(a) - Number(b) }); // if each event has a higher number
 *
 * // load() fetches a snapshot, and returns its cursor.
 * orders(user.id).listen(apply, { onGap: load });
 */
export function sharedFeed<
  Api extends FactoryResult<Api>,
  Event = unknown,
  Keyed extends boolean = true,
>(
  name: string,
  connect: FeedFactory<Api, Event>,
  options?: FeedOptions<Api, Keyed>,
): Keyed extends true
  ? (key: string) => SharedFeed<FeedMethods<Api>, Event>
  : SharedFeed<FeedMethods<Api>, Event>;
export function sharedFeed(name: string, connect: unknown, options: object = {}): unknown {
  checkValue('name', name, NAME, 'sharedFeed()');
  checkValue('connect', connect, FUNCTION, 'sharedFeed()');
  checkOptions({ ...COMMON_RULES, compare: COMPARE }, options, 'sharedFeed()');

  const { compare }: FeedOptions<unknown, boolean> = options;
  return defineResource({ name, factory: connect, feed: { compare, create: createFeed } }, options);
}

/** `if (isExtra) return expired()` adds `void` to the result, which must not hide the methods. */
type FeedMethods<Api> = [Extract<Api, object>] extends [never] ? Api : Extract<Api, object>;

const COMPARE = {
  type: 'function',
  expected: 'a function that orders two cursors, such as (a, b) => Number(a) - Number(b)',
} as const;
