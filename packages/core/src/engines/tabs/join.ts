import { DoyenError } from '../../base/error.ts';
import type { Member } from '../../base/member.ts';
import {
  ANYTHING,
  BOOLEAN,
  checkRequired,
  FUNCTION,
  NAME,
  type Rules,
  SIGNAL,
} from '../../base/validation.ts';
import { plainMeta } from '../../node/meta.ts';
import { awaitMinEpoch } from '../../node/min-epoch.ts';
import { DoyenNode } from '../../node/node.ts';
import { checkPreferVisible, preferVisible } from '../../node/prefer-visible.ts';
import { rejoin } from '../../node/rejoin.ts';
import { afterPrerendering } from '../../platform/page-lifecycle.ts';
import { isBrowser, webLocks } from '../../platform/runtime.ts';
import type { Browser } from './browser.ts';
import { TabsEngine } from './engine.ts';
import { DEFAULT_HANG_TIMEOUT_MS, HANG_TIMEOUT, type JoinTabsOptions } from './options.ts';
import { pageLocks } from './page-locks.ts';
import { systemBrowser } from './system-browser.ts';
import { testDouble } from './test-double.ts';

/**
 * Joins the same-origin tabs, frames and workers of this browser. One of them is elected, and leads
 * for as long as it is open and responsive.
 *
 * Over plain HTTP, where Web Locks are unavailable, it loads a message-based fallback and emits a
 * `no-web-locks` fault.
 *
 * In a prerendered page, it waits until the page is shown.
 *
 * @param options - See {@link JoinTabsOptions}.
 * @returns This tab's node.
 * @throws TypeError or RangeError for an invalid option, or the reason of `signal`.
 * @throws {@link DoyenError} `unsupported` outside a browser, such as during server rendering.
 * @example
 * const node = await join({ cluster: 'my-app' });
 * node.leadership.lead((term) => pollServer(term.signal)).catch(console.error);
 */
export async function join(options: JoinTabsOptions): Promise<DoyenNode> {
  checkRequired(RULES, options, ['cluster'], 'join()');
  checkPreferVisible(options.preferVisible);
  // Otherwise a prerendered page would learn of an invalid `meta` only once it is shown.
  plainMeta(options.meta, 'join()');

  if (testDouble.join) return testDouble.join(options);
  if (!isBrowser()) {
    throw new DoyenError(
      'unsupported',
      'join() from @doyen/core/tabs requires a browser. Do not call it during server rendering. In tests, use fakeTabs().',
    );
  }

  const locks = webLocks();
  await afterPrerendering(options.signal);
  // In a document with an opaque origin, the API exists but rejects every call.
  const hasLocks =
    locks &&
    (await pageLocks(locks)
      .query()
      .catch(() => false));
  const start =
    locks && hasLocks
      ? () => createTabsNode(options, systemBrowser(locks))
      : (await import('./without-locks.ts')).joinWithoutLocks;

  return rejoin(options, () => {
    options.signal?.throwIfAborted();
    return start(options);
  });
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
    meta: plainMeta(options.meta, 'join()'),
  };

  const { hangTimeoutMs = DEFAULT_HANG_TIMEOUT_MS } = options;
  const engine = new TabsEngine(browser, cluster, self, {
    hangTimeoutMs,
    isMinEpochPending: !!minEpoch,
  });
  const node = new DoyenNode({ cluster, id, instance, engine, signal, debug: options.debug });

  if (minEpoch) void awaitMinEpoch(minEpoch, engine);
  if (options.preferVisible) node.features.add(preferVisible(engine, options.preferVisible));
  return node;
}

const RULES: Rules<JoinTabsOptions> = {
  cluster: NAME,
  id: NAME,
  meta: ANYTHING,
  candidate: BOOLEAN,
  hangTimeoutMs: HANG_TIMEOUT,
  preferVisible: ANYTHING,
  minEpoch: FUNCTION,
  signal: SIGNAL,
  debug: BOOLEAN,
};

/** 48 bits, which is enough to be unique within one browser. */
const ID_LENGTH = 12;
