import type { SimNode } from '../../packages/core/src/testing/simulator/sim-node.ts';
import { type Random, seededRandom } from '../../packages/core/src/testing/simulator/sim-random.ts';

/**
 * Stands in for an application that replicates its own state, and reports each node's position as
 * its `evidence`. Writes reach only a bare majority, so some voters are behind at any time.
 */
export class Progress {
  readonly #positions = new Map<string, number>();
  readonly #random: Random;

  constructor(seed: number) {
    this.#random = seededRandom(seed, 1_000_033);
  }

  /** Commits one write to the leader, and to randomly chosen voters until they are a majority. */
  commit(leader: SimNode): void {
    const voters = leader.voters.config?.voters.map(({ id }) => id) ?? [];
    const rest = voters.filter((id) => id !== leader.id);
    while (rest.length > voters.length / 2)
      rest.splice(Math.floor(this.#random() * rest.length), 1);

    const position = this.#newest + 1;
    for (const id of [leader.id, ...rest]) this.#positions.set(id, position);
  }

  catchUp(ids: readonly string[]): void {
    for (const id of ids) this.#positions.set(id, this.#newest);
  }

  positionOf(id: string): number {
    return this.#positions.get(id) ?? 0;
  }

  get #newest(): number {
    return Math.max(0, ...this.#positions.values());
  }
}
