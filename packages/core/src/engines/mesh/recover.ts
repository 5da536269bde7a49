import { readMinEpoch } from '../../node/min-epoch.ts';
import type { DoyenNode } from '../../node/node.ts';
import { uid } from '../../platform/uid.ts';
import type { Driver } from './driver.ts';
import { EpochStorage } from './epoch-storage.ts';
import type { MeshEngine } from './mesh-engine.ts';
import type { ResolvedOptions } from './options.ts';
import { StoredRecord } from './stored-record.ts';
import { VoterStorage } from './voter-storage.ts';

/** Recovers the epoch and vote of earlier runs from `store` and `minEpoch`, and persists later changes. */
export function recover(
  options: ResolvedOptions,
  node: DoyenNode,
  { driver, lifetime }: MeshEngine,
): void {
  const { cluster, election, minEpoch, store } = options;
  const epochs: Promise<number>[] = [];
  if (minEpoch) epochs.push(readMinEpoch(minEpoch, { host: driver.host, signal: lifetime.signal }));
  if (store) {
    const record = new StoredRecord({ store, key: `${cluster}\n${node.id}`, host: driver.host });
    if ('elect' in election) persistVotes(driver, new VoterStorage(driver, record));
    else epochs.push(persistEpoch(node, new EpochStorage(record, driver)));
  }
  if (epochs.length > 0) void leadAbove(epochs, node, driver);
}

function persistVotes(driver: Driver, storage: VoterStorage): void {
  driver.store = (effect) => void storage.write(effect);
  // Draw the id synchronously: after this task, a simulation without jitter returns constant random
  // numbers.
  void storage.restore(uid(driver.host));
}

/** Persists each new epoch, and returns the one stored by an earlier run. */
function persistEpoch({ leadership }: DoyenNode, storage: EpochStorage): Promise<number> {
  leadership.addEventListener('change', ({ epoch }) => void storage.raise(epoch));
  return storage.read();
}

/** Makes the node eligible once all `epochs` have resolved. Its terms will exceed the highest. */
async function leadAbove(
  epochs: readonly Promise<number>[],
  node: DoyenNode,
  driver: Driver,
): Promise<void> {
  try {
    const known = await Promise.all(epochs);
    driver.input((machine) => {
      const plausible = known.filter((epoch) => {
        return epoch === 0 || machine.checkEpoch(epoch, 'this node does not start above it');
      });
      machine.election.setMinEpoch(Math.max(0, ...plausible));
    });
  } catch (error) {
    if (!node.hasEnded)
      driver.fault(
        'min-epoch-failed',
        `This node cannot lead because its minimum epoch could not be read: ${String(error)}`,
        error,
      );
  }
}
