import { digest } from 'lib0/hash/sha256';
import type { DoyenNode } from '../../../node/node.ts';
import { browserKey } from '../../../platform/browser-key.ts';

/** Returns an id that the tabs of one browser share. Any other node is a device of its own (R16). */
export async function identifyDevice({ engine, cluster, instance }: DoyenNode): Promise<string> {
  const { topology, host } = engine;
  if (topology.kind !== 'devices') return instance;
  if (topology.device !== undefined) return topology.device;
  const key = await new Promise<string | null>((resolve) => {
    const cancel = host.timer(() => resolve(null), BROWSER_KEY_MS);
    browserKey()
      .then(resolve, () => resolve(null))
      .finally(cancel);
  });
  if (key === null) return instance;
  // The key itself would let peers recognize this browser in other clusters.
  const hash = digest(new TextEncoder().encode(`${cluster}\n${key}`));
  return btoa(String.fromCharCode(...hash.subarray(0, 9)));
}

/** IndexedDB can stall, and the state works without it. */
const BROWSER_KEY_MS = 3000;
