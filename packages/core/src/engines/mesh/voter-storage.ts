import type { Driver } from './driver.ts';
import type { StoreEffect } from './machine/effect.ts';
import { problemOf, type StoredRecord } from './stored-record.ts';
import { votingOf } from './voters.ts';

/** Persists a voter's durable state in the application's store (Q1). */
export class VoterStorage {
  readonly #driver: Driver;
  readonly #record: StoredRecord;

  constructor(driver: Driver, record: StoredRecord) {
    this.#driver = driver;
    this.#record = record;
  }

  /**
   * Loads the record, which the machine needs before it can vote. `freshId` identifies an empty
   * store.
   */
  async restore(freshId: string): Promise<void> {
    try {
      const bytes = await this.#record.read();
      this.#driver.input((machine) => votingOf(machine).restore(bytes, freshId));
    } catch (error) {
      this.#failed(error);
    }
  }

  async write({ ticket, bytes }: StoreEffect): Promise<void> {
    try {
      await this.#record.write(bytes);
      this.#driver.input((machine) => votingOf(machine).stored(ticket));
    } catch (error) {
      this.#failed(error);
    }
  }

  #failed(error: unknown): void {
    const problem = problemOf(error);
    const message = error instanceof Error ? error.message : String(error);
    this.#driver.input((machine) => votingOf(machine).storageFailed(problem, message));
  }
}
