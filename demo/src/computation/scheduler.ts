import type { DoyenNode } from '@doyen/core';
import { pictureKey, tileCount } from '../rendering/picture.ts';
import type { Assignment, Job } from './job.ts';

interface Lease extends Assignment {
  readonly member: string;
  readonly expiresAt: number;
}

/** A tile takes under a second on a laptop. A live member that takes this long is stuck. */
const LEASE_MS = 20_000;

/**
 * Leases unfinished tiles to members for one term. Leases are not replicated: the next leader
 * starts without any, and assigns whatever the job still lacks.
 */
export class Scheduler {
  readonly #node: DoyenNode;
  readonly #job: Job;
  readonly #epoch: number;
  #leases: readonly Lease[] = [];

  constructor(node: DoyenNode, job: Job, epoch: number) {
    this.#node = node;
    this.#job = job;
    this.#epoch = epoch;
  }

  /** The unexpired leases that live members hold on unfinished tiles. */
  get leases(): readonly Lease[] {
    const { picture, tiles } = this.#job.value;
    return this.#leases.filter(
      (lease) =>
        pictureKey(lease.picture) === pictureKey(picture) &&
        !tiles[lease.tile] &&
        lease.expiresAt > this.#job.now &&
        this.#node.members.some(({ id, status }) => id === lease.member && status === 'alive'),
    );
  }

  /** Returns `null` if every tile is finished or leased. */
  assign(member: string): Assignment | null {
    const { picture, tiles } = this.#job.value;
    const { leases } = this;
    const isFree = (id: number) => !tiles[id] && !leases.some((lease) => lease.tile === id);
    const tile = Array.from({ length: tileCount(picture) }, (_, id) => id).find(isFree);
    if (tile === undefined) return null;
    const assignment = { picture, tile, epoch: this.#epoch };
    this.#leases = [...leases, { ...assignment, member, expiresAt: this.#job.now + LEASE_MS }];
    return assignment;
  }
}
