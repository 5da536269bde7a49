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

/** Options of `join()` for the tabs of one browser. */
export interface JoinTabsOptions {
  /** Name of the cluster: 1 to 128 bytes of UTF-8 without control characters. */
  readonly cluster: string;
  /** Id of this tab; the same form as `cluster`. @defaultValue random */
  readonly id?: string;
  /** What this tab says of itself to the others: JSON, 1 KiB at most. */
  readonly meta?: unknown;
  /**
   * `false`: this tab is a member, and never leads. For a page whose worker holds the resource, and
   * joins too: the page then calls its worker, or that of another tab, directly.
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
   * A leader whose page has been hidden for `afterMs` hands the lead to a tab that has been visible for
   * as long. @defaultValue the lead stays where it is
   */
  readonly preferVisible?: { readonly afterMs: number };
  /**
   * Gives the epoch to start above, where a resource has seen higher ones than this browser. When it
   * fails, this tab never leads, and says so in a `fault` event with the code `min-epoch-failed`.
   */
  readonly minEpoch?: (options: { readonly signal: AbortSignal }) => Promise<number>;
  /** An abort before `join()` has resolved makes it reject with the reason; later, the tab leaves. */
  readonly signal?: AbortSignal;
}

/**
 * Joins the tabs, frames and workers of this browser that have the same origin. One of them leads, as
 * long as it lives and answers.
 *
 * On plain http browsers have no Web Locks. There the same is done over messages alone, by code that is
 * loaded only then; a `fault` event with the code `no-web-locks` says so.
 *
 * @throws TypeError or RangeError that names a wrong option; the reason of `signal`; DoyenError
 * `unsupported` outside of browsers, as on a server that renders the page: nobody leads there.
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
  // Documents without an origin of their own have locks that refuse everything.
  const hasLocks = await locks?.query().catch(() => false);
  if (!hasLocks) return (await import('./without-locks.ts')).joinWithoutLocks(options);
  options.signal?.throwIfAborted();
  return createTabsNode(options, systemBrowser(locks));
}

/** `join()` in a browser of the caller's choice, as the simulator has it. */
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
    // The others must not hand the lead over to this tab.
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

/** 48 bits, to name a tab among those of one browser. */
const ID_LENGTH = 12;
