import type { StoreEffect } from '../machine/effect.ts';
import type { Driver } from './driver.ts';
import { type Keeper, problemOf } from './keeper.ts';
import { votingOf } from './voters.ts';

/** Keeps the record that a voter must never forget in the application's store (Q1). */
export class VoterStorage {
  readonly #driver: Driver;
  readonly #keeper: Keeper;

  constructor(driver: Driver, keeper: Keeper) {
    this.#driver = driver;
    this.#keeper = keeper;
  }

  /** Gives the machine the stored record; it does not vote before. `freshId` names a new storage. */
  async restore(freshId: string): Promise<void> {
    try {
      const bytes = await this.#keeper.read();
      this.#driver.input((machine) => votingOf(machine).restore(bytes, freshId));
    } catch (error) {
      this.#failed(error);
    }
  }

  async write({ ticket, bytes }: StoreEffect): Promise<void> {
    try {
      await this.#keeper.write(bytes);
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
