import { join } from '../mesh/join.ts';
import { DEFAULTS } from '../mesh/options.ts';
import type { DoyenNode } from '../node/node.ts';
import { randomKey } from '../platform/random-key.ts';
import { tabs } from '../transport/broadcast/tabs.ts';
import { countEpoch } from './count-epoch.ts';
import type { JoinTabsOptions } from './join.ts';

/**
 * Joins the tabs of this browser where it has no Web Locks: they watch each other over messages. The
 * epoch is kept in the same place, so that it rises across restarts of the browser here too.
 */
export function joinWithoutLocks(options: JoinTabsOptions): Promise<DoyenNode> {
  const store = {
    // One tab has to lead, also where the browser stores nothing; a `fault` of `write` then tells of that.
    read: async () => new TextEncoder().encode(String(await countEpoch(0).catch(() => 0))),
    write: async (_key: string, epoch: Uint8Array) => {
      await countEpoch(Number(new TextDecoder().decode(epoch)) - 1);
    },
  };
  const { id = randomKey(), hangTimeoutMs, ...common } = options;
  const detection = hangTimeoutMs && {
    minLeaderSuspicionMs: hangTimeoutMs,
    suspicionMs: Math.max(hangTimeoutMs, DEFAULTS.detection.suspicionMs),
  };
  return join({ ...common, ...(detection && { detection }), id, transport: tabs(), store });
}
