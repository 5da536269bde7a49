import { type FeatureHost, isBrowser, shortHash, storedBrowserKey } from '@doyen/core/internal';
import { awaitJournal } from './copies/turns.ts';

export interface DeviceIdentity {
  readonly id: string;
  /** Set if storage has failed in a browser, so that `id` lasts only as long as this page. */
  readonly failure?: { readonly cause: unknown };
}

/**
 * Finds an id that the pages of one browser share, and that outlives them (R16). Outside
 * browsers, a node with a store is identified by its `id`, and any other node is a device of its
 * own.
 */
export async function identifyDevice({
  engine,
  cluster,
  id,
  instance,
}: FeatureHost): Promise<DeviceIdentity> {
  const { topology, platform } = engine;
  if (topology.device !== undefined) return { id: topology.device };

  try {
    const key = await awaitJournal(BROWSER_KEY_MS, storedBrowserKey(), platform);
    // The key itself would let peers recognize this browser in other clusters.
    return { id: shortHash(`${cluster}\n${key}`) };
  } catch (error) {
    const hasStore =
      topology.kind === 'quorum' || (topology.kind === 'devices' && topology.hasStore);
    if (hasStore) return { id };
    if (!isBrowser()) return { id: instance };
    // The browser's own error says more than one about `browserKey()`, which nobody has called.
    return { id: instance, failure: { cause: Object(error).cause ?? error } };
  }
}

/** IndexedDB can stall, and the state works without it. */
const BROWSER_KEY_MS = 3000;
