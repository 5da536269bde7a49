import { DoyenError } from '../../base/error.ts';
import { checkFormat } from '../../base/stored-format.ts';
import { uid } from '../../platform/uid.ts';
import type { Driver } from './driver.ts';
import type { StoreEffect } from './machine/effect.ts';
import { formatOfRecord } from './machine/election/by-vote/record-codec.ts';
import type { StoredRecord } from './stored-record.ts';
import { votingOf } from './voters.ts';

/** Persists a voter's durable state in the application's store (Q1). */
export class VoterStorage {
  readonly #driver: Driver;
  readonly #record: StoredRecord;
  /** Identifies an empty store. */
  readonly #freshId: string;
  #writes: Promise<void> = Promise.resolve();

  constructor(driver: Driver, record: StoredRecord) {
    this.#driver = driver;
    this.#record = record;
    // Draw the id now: after this task, a simulation without jitter returns constant random
    // numbers.
    this.#freshId = uid(driver.platform);
    driver.store = (effect) => {
      this.#writes = record.use(() => this.#write(effect));
    };
  }

  /** Loads the record, which the machine needs before it can vote. */
  restore(): Promise<void> {
    return this.#record.use(() => this.#read());
  }

  close(): Promise<void> {
    return this.#record.close(this.#writes);
  }

  async #read(): Promise<void> {
    const bytes = await this.#record.read(this.#suspend);
    if (bytes) checkFormat({ format: formatOfRecord(bytes) }, 'The stored voter record');

    let problem: string | null = null;
    this.#driver.input((machine) => {
      problem = votingOf(machine).restore(bytes, this.#freshId);
    });
    if (problem !== null) throw new DoyenError('storage-corrupt', problem);
  }

  async #write({ ticket, bytes }: StoreEffect): Promise<void> {
    if (await this.#record.write(bytes, this.#suspend)) {
      this.#driver.input((machine) => votingOf(machine).stored(ticket));
    } else {
      this.#suspend();
      await this.#read();
    }
  }

  readonly #suspend = (): void => {
    this.#driver.input((machine) => votingOf(machine).storageFailed());
  };
}
