// Detects deaf members, which can send to this node but cannot receive from it, and turns that
// one-way failure into an ordinary partition (M20).
//
// Unanswered pings cannot identify one, because a long queue also delays replies. But a member
// behind a long queue keeps receiving, while a deaf one suspects this node and says so in every
// ping.
import { bestLink } from '../links/links.ts';
import { DEAD_PING_INTERVAL_MS } from '../links/pings.ts';
import type { Entry } from './entry.ts';
import type { View } from './view.ts';

/** Records a member's report that it does not hear this node. */
export function noteUnheard(view: View, instance: string): void {
  const entry = view.known.get(instance);
  if (entry) entry.unheard = { since: reportsOf(view, entry)?.since ?? view.now, at: view.now };
}

/** Records a reply. However late it is, it proves that the member can receive. */
export function noteHeard(view: View, instance: string): void {
  const entry = view.known.get(instance);
  if (entry) entry.unheard = null;
}

/** Whether a current or former member keeps reporting that it does not hear this node. */
export function isDeaf(view: View, instance: string): boolean {
  const reports = reportsOf(view, view.known.get(instance));
  return !!reports && reports.at >= reports.since + DEAF_AFTER_MS && !bestLink(view, instance);
}

function reportsOf(view: View, entry: Entry | undefined): Entry['unheard'] {
  return entry?.unheard && view.now < entry.unheard.at + REPORT_TTL_MS ? entry.unheard : null;
}

/** A healed partition also produces reports, but only for a round trip. */
export const DEAF_AFTER_MS = 3000;
/** Outlasts several lost reports from a member that has evicted this node. */
const REPORT_TTL_MS = 5 * DEAD_PING_INTERVAL_MS;
