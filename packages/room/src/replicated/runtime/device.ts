import {
  type FeatureHost,
  shortHash,
  storedBrowserKey,
  TIMED_OUT,
  within,
} from '@doyen/core/internal';

/**
 * Returns an id that the pages of one browser share, and that outlives them (R16). Outside
 * browsers, a node with a store is identified by its `id`, and any other node is a device of its
 * own.
 */
export async function identifyDevice({
  engine,
  cluster,
  id,
  instance,
}: FeatureHost): Promise<string> {
  const { topology, platform } = engine;
  if (topology.device !== undefined) return topology.device;

  // Without the key, the fallback below identifies the device.
  const reading = storedBrowserKey().catch(() => null);
  const key = await within(BROWSER_KEY_MS, reading, { clock: platform });
  // The key itself would let peers recognize this browser in other clusters.
  if (key !== null && key !== TIMED_OUT) return shortHash(`${cluster}\n${key}`);

  return topology.kind === 'quorum' || (topology.kind === 'devices' && topology.hasStore)
    ? id
    : instance;
}

/** IndexedDB can stall, and the state works without it. */
const BROWSER_KEY_MS = 3000;
