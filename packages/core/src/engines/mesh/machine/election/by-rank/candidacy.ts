import { isDue } from '../../context.ts';
import { MAX_TIMEOUT_MS } from '../../links/pings.ts';
import { pollSelfUpdate } from '../../members/gossip.ts';
import { answeredAt, pingNow } from '../../members/pinger.ts';
import { unsuspected } from '../../members/roster.ts';
import type { View } from '../../members/view.ts';

/**
 * Keeps the succession queue free of members that cannot claim, and tells when the others know this
 * node's place in it.
 */
export class Candidacy {
  readonly #view: View;
  #wasCandidate = true;
  /** When this node became a candidate again, or `null` once the others know that it has. */
  #returnedAt: number | null = null;

  constructor(view: View) {
    this.#view = view;
  }

  /**
   * Whether some member may not know yet that this node is a candidate again (E3c).
   *
   * Members often return at the same instant, as when the database behind their stores recovers.
   * Each would find the others ineligible, and all would claim. So each announces its return and
   * then waits for replies, which the others' own returns and claims precede.
   */
  get isUnconfirmed(): boolean {
    return this.#returnedAt !== null;
  }

  poll(): void {
    const view = this.#view;
    const { candidate } = view.self.record;
    if (candidate && !this.#wasCandidate) this.#announceReturn(view);
    this.#wasCandidate = candidate;

    const since = this.#returnedAt;
    if (since === null) return;
    const isAnswered = unsuspected(view).every((entry) => answeredAt(view, entry) >= since);
    if (isAnswered || isDue(view, since + MAX_TIMEOUT_MS)) this.#returnedAt = null;
  }

  #announceReturn(view: View): void {
    this.#returnedAt = view.now;
    // The record has to leave before the pings, or a reply would not prove that it has arrived.
    pollSelfUpdate(view);
    pingNow(view);
  }
}
