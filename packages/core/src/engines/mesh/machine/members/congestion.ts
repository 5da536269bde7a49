// Tells a congested network from a failed member (M23c). A missed ping leads to more pings, to relays and
// to accusations. When a crowd shares a slow network, every link misses at once, and that traffic would
// keep them missing. So, like TCP's RACK (RFC 8985), a node judges a ping by the fate of later ones.
import { SERVER_ID } from '../../../../base/member.ts';
import { wake } from '../context.ts';
import type { Link } from '../links/links.ts';
import { expedite, MAX_TIMEOUT_MS } from '../links/pings.ts';
import { isCrowd } from './roster.ts';
import type { View } from './view.ts';

/** Records a link's latest reply. One slow member does not count, because others answer newer pings first. */
export function noteReply(view: View, { answeredAt }: Link): void {
  if (answeredAt > view.newestReply.sentAt)
    view.newestReply = { sentAt: answeredAt, rttMs: view.now - answeredAt };
}

/** Whether a link's overdue ping is probably waiting in a queue that all links share. */
export function isHeldUp(view: View, { pending, sent: [oldest] }: Link): boolean {
  const { now, newestReply, heardAt } = view;
  if (!isCrowd(view) || !pending || !oldest || now >= oldest.at + MAX_DELAY_MS) return false;
  // If nothing arrives at all, the network is down rather than slow.
  const isSilent = now >= heardAt + MAX_TIMEOUT_MS;
  // A room's server pings every second. One slow reply would otherwise hide its outage for 15 s (D22).
  if (isSilent && view.alive.has(SERVER_ID)) return false;
  const isNextInLine = newestReply.sentAt < oldest.at && !isSilent;
  return isNextInLine || now < pending.at + patienceMs(view);
}

/**
 * Makes sure that a ping that is held up has a later one to be judged by. The only link that still works may
 * lead to an unwatched member, whose next ping would be up to 10 s away.
 */
export function awaitLaterPing(view: View, { sent: [oldest] }: Link): void {
  wake(view, view.now + RECHECK_MS);
  if (!oldest || view.newestReply.sentAt >= oldest.at) return;
  const active = [...view.links.values()].find(({ heardAt }) => heardAt === view.heardAt);
  if (!active || active.pending || active.pingAt <= view.now) return;
  expedite(active, view.now);
  wake(view);
}

/** How long to wait for an answer after `failures` unanswered attempts: up to eight intervals, and longer in congestion (M23b). */
export function backoffMs(view: View, failures: number): number {
  return Math.max(view.intervalMs * Math.min(2 ** failures, 8), patienceMs(view));
}

function patienceMs(view: View): number {
  return isCrowd(view) ? Math.min(3 * view.newestReply.rttMs, MAX_DELAY_MS) : 0;
}

/** A node that can receive but not send would otherwise never notice. */
const MAX_DELAY_MS = 15_000;
const RECHECK_MS = 250;
