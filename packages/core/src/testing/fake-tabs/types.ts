import type { JoinTabsOptions } from '../../engines/tabs/options.ts';
import type { FeedFactory, SharedFeed } from '../../features/shared/feed/types.ts';
import type { Shared, SharedFactory } from '../../features/shared/types.ts';
import type { DoyenNode } from '../../node/node.ts';

/** An in-memory browser, in which the code under test is one tab. No function needs `this`. */
export interface FakeTabs {
  /**
   * Opens another tab. The first tab that uses a resource or joins a cluster becomes its leader.
   */
  readonly open: () => FakeTab;
  /**
   * Replaces a resource's factory, for every tab and key, until `close()`. Call it before the
   * resource is used. For an `inWorker()` resource, pass a fake or the worker module's default
   * export.
   *
   * @throws TypeError if `resource` does not come from `shared()` or `sharedFeed()`, or `factory`
   * is not a function.
   */
  readonly stub: {
    <Api, Value, Event>(
      resource: Shared<Api, Value, Event> | ((key: string) => Shared<Api, Value, Event>),
      factory: NoInfer<SharedFactory<Api, Value, Event>>,
    ): void;
    <Api, Event>(
      feed: SharedFeed<Api, Event> | ((key: string) => SharedFeed<Api, Event>),
      connect: NoInfer<FeedFactory<Api, Event>>,
    ): void;
  };
  /**
   * Delivers the messages in transit, closes every tab and room, removes the stubs and resets every
   * resource to `initial`. Calls that are still running reject.
   */
  readonly close: () => Promise<void>;
}

/** A tab other than the one under test. */
export interface FakeTab {
  /**
   * Subscribes to a resource in this tab until the tab closes.
   *
   * @returns This tab's own handle, once its status is `ready` or `error`.
   * @throws TypeError if `resource` does not come from `shared()` or `sharedFeed()`.
   */
  readonly use: <Handle extends Omit<Shared<unknown, unknown>, 'listen'>>(
    resource: Handle,
  ) => Promise<Handle>;
  /** Joins a cluster in this tab, and resolves once the resulting messages have been delivered. */
  readonly join: (options: JoinTabsOptions) => Promise<DoyenNode>;
  /** Closes the tab. If it was the leader, another tab takes over. */
  readonly close: () => void;
  /** Ends the tab without notifying the others. Unlike in a real crash, its signals abort. */
  readonly crash: () => void;
}
