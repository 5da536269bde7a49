import { DoyenError } from '../base/error.ts';
import type { Member } from '../base/member.ts';
import {
  ANYTHING,
  BOOLEAN,
  checkRequired,
  FUNCTION,
  integer,
  NAME,
  type Rules,
  SIGNAL,
} from '../base/validation.ts';
import { plainMeta } from '../node/meta.ts';
import { readMinEpoch } from '../node/min-epoch.ts';
import { DoyenNode } from '../node/node.ts';
import { checkPreferVisible, preferVisible } from '../node/prefer-visible.ts';
import type { Browser } from './browser.ts';
import { DEFAULT_HANG_TIMEOUT_MS, TabsEngine } from './engine.ts';
import { systemBrowser } from './system-browser.ts';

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
   * @defaultValue 3000
   */
  readonly hangTimeoutMs?: number;
  /**
   * Makes a leader that has been hidden for `afterMs` hand over to a tab that has been visible for
   * at least as long.
   * @defaultValue disabled
   */
  readonly preferVisible?: { readonly afterMs: number };
  /**
   * Returns an epoch that new terms must exceed, for a resource that has seen higher epochs than
   * this browser. If it fails, the tab emits a `min-epoch-failed` fault and never leads.
   */
  readonly minEpoch?: (options: { readonly signal: AbortSignal }) => Promise<number>;
  /**
   * Aborting rejects a pending `join()` with the signal's reason. After that, it makes the tab
   * leave.
   */
  readonly signal?: AbortSignal;
}

/**
 * Joins the same-origin tabs, frames and workers of this browser. One of them is elected, and leads
 * for as long as it is open and responsive.
 *
 * Over plain HTTP, where Web Locks are unavailable, it loads a message-based fallback and emits a
 * `no-web-locks` fault.
 *
 * @param options - See {@link JoinTabsOptions}.
 * @returns This tab's node.
 * @throws TypeError or RangeError for an invalid option, or the reason of `signal`.
 * @throws {@link DoyenError} `unsupported` outside a browser, such as during server rendering.
 * @example
 * const node = await join({ cluster: 'my-app' });
 * await node.leadership.lead((term) => pollServer(term.signal));
 */
export async function join(options: JoinTabsOptions): Promise<DoyenNode> {
  checkRequired(RULES, options, ['cluster'], 'join()');
  checkPreferVisible(options.preferVisible);
  if (!globalThis.indexedDB)
    throw new DoyenError(
      'unsupported',
      'join() from @doyen/core/tabs requires a browser. Do not call it during server rendering.',
    );
  const locks = globalThis.navigator?.locks;
  // In a document with an opaque origin, the API exists but rejects every call.
  const hasLocks = await locks?.query().catch(() => false);
  if (!hasLocks) return (await import('./without-locks.ts')).joinWithoutLocks(options);
  options.signal?.throwIfAborted();
  return createTabsNode(options, systemBrowser(locks));
}

/** Like `join()`, with an injected browser for the simulator. */
export function createTabsNode(options: JoinTabsOptions, browser: Browser): DoyenNode {
  const instance = browser.uid();
  const { cluster, id = instance.slice(-ID_LENGTH), minEpoch, signal, candidate = true } = options;
  const self: Member = {
    id,
    instance,
    incarnation: 1,
    startedAt: browser.wallNow(),
    status: 'alive',
    link: 'self',
    visibility: 'visible',
    candidate,
    meta: plainMeta(options.meta),
  };
  const { hangTimeoutMs = DEFAULT_HANG_TIMEOUT_MS } = options;
  const engine = new TabsEngine(browser, cluster, self, hangTimeoutMs);
  engine.hasMinEpoch = !minEpoch;
  const node = new DoyenNode({ cluster, id, instance, engine, signal });
  if (minEpoch) void awaitMinEpoch(engine, readMinEpoch(minEpoch, { host: engine.host, signal }));
  if (options.preferVisible) preferVisible(node, options.preferVisible);
  return node;
}

async function awaitMinEpoch(engine: TabsEngine, minEpoch: Promise<number>): Promise<void> {
  try {
    engine.leadAbove(await minEpoch);
  } catch (error) {
    if (engine.lifetime.signal.aborted) return;
    // Keep other tabs from handing over to this one.
    engine.setCandidacy(false);
    engine.fault(
      'min-epoch-failed',
      `This node cannot lead because minEpoch() failed: ${error}`,
      error,
    );
  }
}

const RULES: Rules<JoinTabsOptions> = {
  cluster: NAME,
  id: NAME,
  meta: ANYTHING,
  candidate: BOOLEAN,
  hangTimeoutMs: /* @__PURE__ */ integer(1000),
  preferVisible: ANYTHING,
  minEpoch: FUNCTION,
  signal: SIGNAL,
};

/** 48 bits, which is enough to be unique within one browser. */
const ID_LENGTH = 12;
