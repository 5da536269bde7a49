import { vi } from 'vitest';
import {
  type Cursor,
  type DoyenError,
  type FeedContext,
  type FeedGap,
  type FeedOptions,
  sharedFeed,
} from '../../../../src/features/shared/index.ts';
import { fakeTabsAndTime } from '../fake-time.ts';

export type Api = { send(): Promise<string>; watch(): AsyncIterable<number> };
export const compare = (a: string, b: string) => Number(a) - Number(b);

/** A feed whose connections the test drives by hand. */
export function setUp(options: FeedOptions<Api, false> = {}) {
  const time = fakeTabsAndTime();
  const connect = vi.fn<(context: FeedContext) => unknown>();
  const name = crypto.randomUUID();
  const feed = sharedFeed(name, connect as (context: FeedContext) => Api, {
    keyed: false,
    ...options,
  });
  const runs = () => connect.mock.calls.map(([context]) => context);
  const main = () => runs().findLast(({ isExtra }) => !isExtra) as FeedContext;
  const extra = () => runs().findLast(({ isExtra }) => isExtra) as FeedContext;

  /** Starts a listener, with a snapshot at `from` unless that is `undefined`. */
  async function listen(from?: Cursor | ((gap: FeedGap) => unknown), handle = feed) {
    const events: unknown[] = [];
    const errors: DoyenError[] = [];
    const onGap = vi.fn(
      (gap: FeedGap) => (typeof from === 'function' ? from(gap) : from) as Cursor,
    );
    const stop = handle.listen((event) => events.push(event), {
      onGap: from === undefined ? undefined : onGap,
      onError: (error) => errors.push(error),
      onEnd: () => events.push('end'),
    });
    await time.pass(1000);
    return { events, errors, onGap, stop };
  }

  /** Emits events that are their own cursors. */
  async function send({ emit }: FeedContext, ...cursors: Cursor[]): Promise<void> {
    for (const cursor of cursors) emit(cursor, cursor);
    await time.pass(500);
  }

  /** Opens another tab, which shows the feed's status. */
  async function open() {
    const tab = time.tabs.open();
    return { ...tab, feed: await time.finish(tab.use(feed)) };
  }

  const starts = () => runs().map(({ after, isExtra }) => (isExtra ? `extra ${after}` : after));
  const warnings = () => time.warn.mock.calls.map((args) => args.join(' '));
  return { ...time, name, feed, connect, main, extra, listen, open, send, starts, warnings };
}
