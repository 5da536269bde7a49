import { DoyenError } from '../../base/error.ts';
import type { Driver } from './driver.ts';
import { problemOf, type StoredRecord } from './stored-record.ts';

/** Persists the highest epoch for rank-based elections (E4). */
export class EpochStorage {
  readonly #record: StoredRecord;
  readonly #driver: Pick<Driver, 'fault'>;
  #epoch = 0;
  #writing: Promise<void> = Promise.resolve();

  constructor(record: StoredRecord, driver: Pick<Driver, 'fault'>) {
    this.#record = record;
    this.#driver = driver;
  }

  /** Returns 0 if nothing is stored. Throws if the store fails or the record is corrupt. */
  async read(): Promise<number> {
    const bytes = await this.#record.read();
    if (!bytes) return 0;
    const epoch = Number(new TextDecoder().decode(bytes));
    if (Number.isSafeInteger(epoch) && epoch >= 0) return epoch;
    throw new DoyenError(
      'storage-corrupt',
      `The stored record (${bytes.length} bytes) is not an epoch.`,
    );
  }

  /** Stores `epoch` if it is the highest so far. */
  async raise(epoch: number): Promise<void> {
    if (epoch <= this.#epoch) return;
    this.#epoch = epoch;
    try {
      // Each write waits for the previous one, whose record it replaces.
      const bytes = new TextEncoder().encode(String(epoch));
      const written = this.#writing.then(() => this.#record.write(bytes));
      // A failure is reported below, and must not fail the next write too.
      this.#writing = written.catch(() => undefined);
      await written;
    } catch (error) {
      this.#driver.fault(
        problemOf(error),
        `epoch ${epoch} was not stored: ${String(error)}`,
        error,
      );
    }
  }
}
