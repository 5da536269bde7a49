import { GREETING_MS } from '@doyen/core/internal';
import type { Inquiry } from '../transport/room-protocol.ts';
import type { Member } from './member.ts';

interface Lease extends Pick<Inquiry, 'instance' | 'isRunning'> {
  readonly until: number;
}

/**
 * Decides which page runs the job, among those that cannot get back into the room (D53). A lease
 * needs neither a timer nor the room's state, so those pages do not keep the room open.
 */
export class JobLeases {
  /**
   * By pass. A closed room cannot check one, so a client that makes one up gets a lease of its
   * own, which affects no page and reveals nothing.
   */
  readonly #leases = new Map<string, Lease>();

  /** Whether the page may run its job. That takes or renews the lease. */
  grant(inquiry: Inquiry, member: Pick<Member, 'pass' | 'jobHolderFor'> | null): boolean {
    const { pass, instance, isRunning } = inquiry;
    this.#expire();
    const lease = this.#leases.get(pass);
    const holder = member?.pass === pass ? member.jobHolderFor(inquiry) : undefined;

    const isGranted = holder ? holder === instance : !lease || canTake(inquiry, lease);
    if (!isGranted) {
      if (lease?.instance === instance) this.#leases.delete(pass);
      return false;
    }

    const hasSpace = lease || this.#leases.size < MAX_LEASES;
    if (hasSpace) this.#leases.set(pass, { instance, isRunning, until: Date.now() + LEASE_MS });
    return true;
  }

  get isEmpty(): boolean {
    return [...this.#leases.values()].every(({ until }) => Date.now() >= until);
  }

  #expire(): void {
    for (const [pass, { until }] of this.#leases) {
      if (Date.now() >= until) this.#leases.delete(pass);
    }
  }
}

/**
 * A job stays where it is running. If two pages run it, every instance of the server prefers the
 * same one. Otherwise each page could be stopped by an instance that had granted the other's lease.
 */
function canTake({ instance, isRunning }: Inquiry, lease: Lease): boolean {
  if (instance === lease.instance) return true;
  return isRunning && (!lease.isRunning || instance < lease.instance);
}

/** As long as a page waits for an answer. */
const LEASE_MS = GREETING_MS;
const MAX_LEASES = 64;
