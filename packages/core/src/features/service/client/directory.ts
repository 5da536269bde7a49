import { describeThrown } from '../../../base/thrown.ts';
import { formatValue } from '../../../base/validation.ts';
import type { InspectedService } from '../../../node/inspection.ts';
import type { Context } from '../context.ts';
import { type CatalogMessage, MAX_NAMES, type StatusMessage } from '../protocol/messages.ts';
import { unpackError } from '../protocol/remote-error.ts';
import type { Session } from '../protocol/session.ts';

interface Listing {
  /** The services that the member defines, once it has said so. */
  names: Set<string> | null;
  readonly statuses: Map<string, StatusMessage>;
}

/** What leaders have announced about their services. */
export class Directory {
  readonly #context: Context;
  readonly #listings = new WeakMap<Session, Listing>();

  constructor(context: Context) {
    this.#context = context;
  }

  onCatalog(session: Session, { services }: CatalogMessage): void {
    const listing = this.#listingOf(session);
    listing.names = new Set(services.map(([name]) => name));
    for (const name of listing.statuses.keys()) {
      if (!listing.names.has(name)) listing.statuses.delete(name);
    }
  }

  onStatus(session: Session, status: StatusMessage): void {
    const { statuses } = this.#listingOf(session);
    if (statuses.has(status.service) || statuses.size < MAX_NAMES) {
      statuses.set(status.service, status);
    }
  }

  /**
   * The status of a service in the current epoch. A session outlives terms, so a reelected leader's
   * listing can still hold a status from its earlier term.
   */
  statusOf(leader: Session, service: string): StatusMessage | undefined {
    const status = this.#listingOf(leader).statuses.get(service);
    return status?.epoch === this.#context.engine.epoch ? status : undefined;
  }

  isMissing(leader: Session, service: string): boolean {
    return leader.isAbsent || this.#listingOf(leader).names?.has(service) === false;
  }

  /** Describes the given services and those of the leader. */
  inspect(names: readonly string[]): InspectedService[] {
    const { sessions, payloads } = this.#context;
    const { leader } = sessions;
    const announced = (leader && this.#listingOf(leader).names) ?? [];

    return [...new Set([...names, ...announced])].sort().map((name) => {
      if (leader && this.isMissing(leader, name)) return { name, status: 'missing', error: null };
      const status = leader && this.statusOf(leader, name);
      if (status?.type !== 'failed') {
        return { name, status: status?.type ?? 'waiting', error: null };
      }
      if (status.kind === 'ended') return { name, status: 'waiting', error: null };

      const error = unpackError(payloads, status.payload, name);
      return {
        name,
        status: status.kind === 'delayed' ? 'opening' : 'failed',
        error: describeThrown(error),
      };
    });
  }

  /** Says why calls to a service cannot be sent, and what to do about it. */
  explainWait(service: string): string {
    const { leader } = this.#context.sessions;
    if (!leader) {
      return 'the cluster has no leader. Check that a candidate is running and, with quorum(), that a majority of voters is reachable.';
    }

    const subject = `the leader (${leader.member.id})`;
    if (this.isMissing(leader, service)) {
      return `${subject} has no service ${formatValue(service)}. Keep the service defined on every member that can lead, or give it a cluster of its own.`;
    }

    const status = this.statusOf(leader, service);
    if (status?.type === 'failed' && (status.kind === 'outage' || status.kind === 'delayed')) {
      const error = describeThrown(unpackError(this.#context.payloads, status.payload, service));
      return status.kind === 'outage'
        ? `${subject} is waiting to reconnect. The last error was: ${error}`
        : `${subject} is still opening the service. ${error}`;
    }

    const type = status?.type;
    if (type === 'opening' || type === 'failed') {
      return `${subject} is still opening the service. Raise timeoutMs, or check why the factory has not resolved.`;
    }
    return `${subject} is ${type === 'closed' ? 'handing over' : 'not responding'}. Raise timeoutMs to wait for a failover.`;
  }

  #listingOf(session: Session): Listing {
    let listing = this.#listings.get(session);
    if (!listing) {
      listing = { names: null, statuses: new Map() };
      this.#listings.set(session, listing);
    }
    return listing;
  }
}
