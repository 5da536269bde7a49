import { integer, type Rule } from '../../base/validation.ts';

/** Options for `join()` from `@doyen/core/tabs`. */
export interface JoinTabsOptions {
  /** Name of the cluster: 1 to 128 bytes of UTF-8 without control characters. */
  readonly cluster: string;
  /**
   * This tab's id, in the same format as `cluster`.
   * @defaultValue random
   */
  readonly id?: string;
  /** Metadata that other tabs read as `member.meta`: JSON, up to 1 KiB. */
  readonly meta?: unknown;
  /**
   * Whether this tab may become the leader. Pass `false` in a page whose worker owns the resource
   * and also joins. The page then calls the leading worker directly.
   * @defaultValue true
   */
  readonly candidate?: boolean;
  /**
   * How long the leader may block its event loop before another tab takes over, in milliseconds (at
   * least 1000). Raise it above your longest synchronous task, such as a database migration. If the
   * leader and a follower disagree, the larger value applies. Closed and crashed tabs are still
   * replaced immediately.
   *
   * The successor of a hung leader gets twice as long, up to 30 s, until it has gone two minutes
   * without blocking.
   * @defaultValue 3000
   */
  readonly hangTimeoutMs?: number;
  /**
   * Moves leadership out of hidden tabs. A leader that has been hidden for `afterMs` milliseconds
   * hands over to a tab that has been visible for at least as long.
   * @defaultValue disabled
   */
  readonly preferVisible?: { readonly afterMs: number };
  /**
   * Returns an epoch that new terms must exceed, for a resource that has seen higher epochs than
   * this browser. If it fails or takes over 5 s, the tab emits a `callback-failed` fault and calls
   * it again with backoff. The tab is not a candidate until it has answered.
   */
  readonly minEpoch?: (options: { readonly signal: AbortSignal }) => Promise<number>;
  /**
   * Aborting rejects a pending `join()` with the signal's reason. After that, it makes the tab
   * leave.
   */
  readonly signal?: AbortSignal;
  /**
   * Logs leadership changes, members, service statuses, calls and faults with `console.info`.
   * @defaultValue false
   */
  readonly debug?: boolean;
}

/** A leader that is silent for this long counts as hung. */
export const DEFAULT_HANG_TIMEOUT_MS = 3000;
export const HANG_TIMEOUT: Rule = /* @__PURE__ */ integer(1000);
