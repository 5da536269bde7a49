// Tells a node that is alone because it came first from one that has not got in, whose job may
// already be running on another member (E9b, M10c, J8).
import { SERVER_ID } from '../../../../base/member.ts';
import { CONNECT_STEP_MS } from '../../../../base/waits.ts';
import { emit, isDue } from '../context.ts';
import { isLocal } from '../links/links.ts';
import { type Entry, isAlly, isSibling } from './entry.ts';
import { hasMetAll } from './gossip.ts';
import { hasUnmetElder } from './listing.ts';
import { entryOf, unsuspected } from './roster.ts';
import type { View } from './view.ts';

/** Whether this node's device meets no other, and has a reason to think that there are some. */
export function isShutOut(view: View): boolean {
  const { denial, listing, links } = view;
  // A denial closes its links, so it need not wait until it suspects their members.
  if (denial?.isActive) return links.size === 0 || meetsNoDevice(view);
  if (!meetsNoDevice(view)) return false;

  // The survivor of a hang may be the whole cluster, but a room with a server goes on without it.
  const hasServer = [...(listing?.values() ?? [])].some(({ id }) => id === SERVER_ID);
  return !listing || hasServer || hasUnmetElder(view);
}

/**
 * When a wait that began with this node ends. Stalls do not count. A page that opens a dialog as it
 * starts has had no chance to find anyone, and would otherwise lead beside the others (E9).
 */
export function graceEndsAt({ options, now, stall }: View, graceMs: number): number {
  const stalledMs = now - stall.uptime(now);
  return options.now + graceMs + stalledMs;
}

/**
 * Whether this node must not claim yet, because nothing has told it whether another member runs its
 * job (E9b). Delaying only the job would let `isSelf` and services start without it.
 */
export function awaitsAnswer(view: View): boolean {
  const { joinGraceMs, unansweredGraceMs = 0 } = view.options;
  if (view.claim || unansweredGraceMs === 0 || isAnswered(view)) return false;

  // An application that awaits `ready()` calls `lead()` just after `joinGraceMs` has passed.
  const graceMs = view.self.record.hasJob ? unansweredGraceMs : joinGraceMs + LEAD_CALL_MS;
  return !isDue(view, graceEndsAt(view, graceMs));
}

/** An empty listing is an answer too, unless a link is still greeting its peer. */
function isAnswered(view: View): boolean {
  if (hasMetAll(view) || !meetsNoDevice(view)) return true;
  return view.listing?.size === 0 && [...view.links.values()].every(isLocal);
}

/** Tabs of one browser are shut out together, so meeting one proves nothing. */
function meetsNoDevice(view: View): boolean {
  return unsuspected(view).every((entry) => isSibling(view, entry));
}

/** Records a server's verdict on this node. */
export function setDenied(view: View, isDenied: boolean): void {
  if (isDenied) view.denial ??= { isActive: true, barsUntil: -Infinity };
  if (view.denial) view.denial.isActive = isDenied;
}

/**
 * Decides whether a denial keeps this node's job from running (J8). The node still leads, because
 * its room and its services must work as they do offline. Once it is let in, it is therefore the
 * leader of one side of a merge, and its job waits for the outcome.
 */
export function pollBar(view: View): void {
  const { denial } = view;
  if (!denial) return;

  // A link that leaves this device means that another transport has let the node in.
  const isCutOff = denial.isActive && [...view.links.values()].every(isLocal);
  if (isCutOff) denial.barsUntil = Infinity;
  else if (hasMerged(view)) denial.barsUntil = -Infinity;
  else denial.barsUntil = Math.min(denial.barsUntil, view.now + CONNECT_STEP_MS);

  // A barred node publishes that it has no job, which would end a newcomer's wait for an answer.
  const hasEnded = isDue(view, denial.barsUntil);
  const isBarred = view.claim !== null && !hasEnded;
  if (isBarred !== view.isBarred) emit(view, { type: 'barchange' });
  view.isBarred = isBarred;
  if (hasEnded && !denial.isActive) view.denial = null;
}

/**
 * Whether everyone who is present follows this node's leader. The links alone would not show that,
 * because a listed peer can be reconnecting, either to this node or to the server.
 */
function hasMerged(view: View): boolean {
  const listed = [...(view.listing?.values() ?? [])];
  const present: (Entry | undefined)[] = [
    ...unsuspected(view),
    ...[...view.links.values()].map(({ instance }) => entryOf(view, instance)),
    ...listed.map(({ id }) => view.alive.get(id)),
  ];
  return (
    view.isDiscovered && present.every((entry) => entry && (entry === view.self || isAlly(entry)))
  );
}

/** Time for an application to react to `ready()`. */
const LEAD_CALL_MS = 100;
