import { isDue } from '../context.ts';
import { type Entry, isSuspect } from '../members/entry.ts';
import { changeSelf } from '../members/roster.ts';
import type { View } from '../members/view.ts';

/** Why a node may not lead now. */
export type IneligibilityReason =
  /** The application does not want this node to lead. */
  | 'unwilling'
  | 'frozen'
  | 'left'
  /** This node has lost its lead by a stall, and has not been steady since (E8). */
  | 'stalled'
  /** Most linked nodes refuse this one, so it must not lead beside their leader (M18, E12). */
  | 'outnumbered'
  /** This node does not know the epoch to start above yet, or cannot learn it (E14). */
  | 'minEpoch'
  /** Another member should lead next: this node has resigned, or a fence has refused its side (E13, X4). */
  | 'yielding'
  /** Voters decide, and this node is none of them (Q2). */
  | 'voteless';

/** Until when each reason holds. A node without any may lead, and its record tells the others (`candidate`). */
export type Ineligibility = Map<IneligibilityReason, number>;

export function markIneligible(
  view: View,
  ineligibility: Ineligibility,
  reason: IneligibilityReason,
  forMs = Infinity,
): void {
  ineligibility.set(reason, Math.max(view.now + forMs, ineligibility.get(reason) ?? 0));
  publishCandidacy(view, ineligibility);
}

export function clearIneligible(
  view: View,
  ineligibility: Ineligibility,
  reason: IneligibilityReason,
): void {
  ineligibility.delete(reason);
  publishCandidacy(view, ineligibility);
}

export function clearExpired(view: View, ineligibility: Ineligibility): void {
  for (const [reason, until] of ineligibility)
    if (isDue(view, until)) clearIneligible(view, ineligibility, reason);
  // For a node that is alone, an unsteady leader is better than none.
  if (view.alive.size === 1) clearIneligible(view, ineligibility, 'stalled');
}

function publishCandidacy(view: View, ineligibility: Ineligibility): void {
  const candidate = ineligibility.size === 0;
  if (candidate !== view.self.record.candidate) changeSelf(view, { candidate });
}

/** Whether a member may take the lead: a suspect may keep it, but not gain it (E1). */
export const isEligible = (entry: Entry): boolean => entry.record.candidate && !isSuspect(entry);

/** How long a node that has resigned does not lead, unless another one has led since (E13). */
export const RESIGNED_MS = 10_000;
/** A node that has lost its lead by a stall must run for so long without another one (E8). */
export const STEADY_MS = 10_000;
