import type { DoyenNode } from '../../node/node.ts';
import { randomKey } from '../../platform/random-key.ts';
import { systemPlatform } from '../../platform/system-platform.ts';
import { broadcastChannel } from '../../transport/broadcast/transport.ts';
import { createNode } from '../mesh/join.ts';
import { DEFAULTS, resolveOptions } from '../mesh/options.ts';
import { countEpoch } from './count-epoch.ts';
import type { JoinTabsOptions } from './options.ts';

/**
 * The fallback without Web Locks: the mesh engine over BroadcastChannel. It uses the same epoch
 * counter, so epochs still increase across browser restarts.
 */
export function joinWithoutLocks(options: JoinTabsOptions): DoyenNode {
  const store = {
    // Some tab has to lead even without storage. The failing `write` reports the fault.
    read: async () => new TextEncoder().encode(String(await countEpoch(0).catch(() => 0))),
    write: async (_key: string, bytes: Uint8Array) => {
      const epoch = Number(new TextDecoder().decode(bytes));
      // A node waits for a write that rejects, and all tabs share this storage, so none would lead
      // (B9a).
      await countEpoch(epoch - 1).catch((error: unknown) => {
        if (!node.hasEnded) {
          node.featureHost.fault(
            'storage-failed',
            `epoch ${epoch} was not stored: ${error}`,
            error,
          );
        }
      });
    },
  };

  const { id = randomKey(), hangTimeoutMs, ...common } = options;
  const detection = hangTimeoutMs && {
    minLeaderSuspicionMs: hangTimeoutMs,
    suspicionMs: Math.max(hangTimeoutMs, DEFAULTS.detection.suspicionMs),
  };
  const resolved = resolveOptions({
    ...common,
    ...(detection && { detection }),
    id,
    transport: broadcastChannel(),
    store,
  });

  const node = createNode(resolved, systemPlatform(), { kind: 'tabs', device: undefined });
  return node;
}
