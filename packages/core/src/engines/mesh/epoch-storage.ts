import { DoyenError } from '../../base/error.ts';
import { checkTextFormat } from '../../base/stored-format.ts';
import type { Driver } from './driver.ts';
import type { RankElection } from './machine/election/by-rank/by-rank.ts';
import type { DurableEpoch } from './machine/election/by-rank/durable-epoch.ts';
import type { Machine } from './machine/machine.ts';
import type { StoredRecord } from './stored-record.ts';

/** Persists the highest epoch for rank-based elections (E4b). */
export class EpochStorage {
  readonly #driver: Driver;
  readonly #record: StoredRecord;
  #stored = 0;
  #wanted = 0;
  #isWriting = false;
  #writes: Promise<void> = Promise.resolve();

  constructor(driver: Driver, record: StoredRecord) {
    this.#driver = driver;
    this.#record = record;
  }

  /** Loads the epoch of earlier runs, which the machine needs before it can lead. */
  restore(): Promise<void> {
    return this.#record.use(() => this.#read());
  }

  /** Stores `epoch`, or a higher one if that is requested first. */
  raise(epoch: number): void {
    this.#wanted = epoch;
    if (!this.#isWriting) this.#writes = this.#record.use(() => this.#write());
  }

  close(): Promise<void> {
    return this.#record.close(this.#writes);
  }

  async #read(): Promise<void> {
    const epoch = decodeEpoch(await this.#record.read(this.#onOutage));
    this.#driver.input((machine) => {
      if (epoch > 0 && machine.checkEpoch(epoch, 'this node does not start above it')) {
        this.#stored = epoch;
      }
      durableOf(machine).restore(this.#stored);
    });
  }

  async #write(): Promise<void> {
    this.#isWriting = true;
    while (this.#wanted > this.#stored) {
      const epoch = this.#wanted;
      if (await this.#record.write(new TextEncoder().encode(String(epoch)), this.#onOutage)) {
        this.#driver.input((machine) => durableOf(machine).stored(epoch));
        this.#stored = epoch;
      } else {
        await this.#read();
      }
    }
    this.#isWriting = false;
  }

  readonly #onOutage = (): void => {
    this.#driver.input((machine) => durableOf(machine).failed());
  };
}

/** @throws DoyenError `storage-corrupt`, or `outdated-version` for a newer format. */
export function decodeEpoch(bytes: Uint8Array | null): number {
  if (!bytes) return 0;
  const text = new TextDecoder().decode(bytes);
  if (/^\d+$/.test(text) && Number.isSafeInteger(Number(text))) return Number(text);

  checkTextFormat(text, 'The stored epoch');
  throw new DoyenError(
    'storage-corrupt',
    `The stored record (${bytes.length} bytes) is not an epoch.`,
  );
}

const durableOf = ({ election }: Machine): DurableEpoch => (election as RankElection).durable;
