import { awaitMinEpoch } from '../../node/min-epoch.ts';
import { EpochStorage } from './epoch-storage.ts';
import type { MeshEngine, NamedOptions } from './mesh-engine.ts';
import { StoredRecord } from './stored-record.ts';
import { VoterStorage } from './voter-storage.ts';

/**
 * Recovers the epoch and vote of earlier runs from `store` and `minEpoch`, and persists later
 * changes.
 */
export function recover(options: NamedOptions, engine: MeshEngine): void {
  const { cluster, id, election, minEpoch, store } = options;
  const { driver, platform, lifetime } = engine;

  if (minEpoch) {
    void awaitMinEpoch(minEpoch, {
      platform,
      lifetime,
      fault: (code, message, cause) => driver.fault(code, message, cause),
      leadAbove: (epoch) => {
        driver.input((machine) => {
          const isPlausible =
            epoch === 0 || machine.checkEpoch(epoch, 'this node does not start above it');
          machine.election.setMinEpoch(isPlausible ? epoch : 0);
        });
      },
    });
  }

  if (!store) return;
  const record = new StoredRecord({ store, key: `${cluster}\n${id}`, driver });
  const isVoted = 'elect' in election;
  const storage = isVoted ? new VoterStorage(driver, record) : new EpochStorage(driver, record);
  engine.storage = storage;
  void storage.restore();
}
