import { isDue } from '../context.ts';
import { type Entry, isSuspect } from '../members/entry.ts';
import { changeSelf } from '../members/roster.ts';
import type { View } from '../members/view.ts';

/** Why a node may not lead now. */
export type Bar =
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
export type Bars = Map<Bar, number>;

export function bar(view: View, bars: Bars, reason: Bar, forMs = Infinity): void {
  bars.set(reason, Math.max(view.now + forMs, bars.get(reason) ?? 0));
  tell(view, bars);
}

export function lift(view: View, bars: Bars, reason: Bar): void {
  bars.delete(reason);
  tell(view, bars);
}

export function liftExpired(view: View, bars: Bars): void {
  for (const [reason, until] of bars) if (isDue(view, until)) lift(view, bars, reason);
  // For a node that is alone, an unsteady leader is better than none.
  if (view.living.size === 1) lift(view, bars, 'stalled');
}

function tell(view: View, bars: Bars): void {
  const candidate = bars.size === 0;
  if (candidate !== view.self.record.candidate) changeSelf(view, { candidate });
}

/** Whether a member may take the lead: a suspect may keep it, but not gain it (E1). */
export const isAble = (entry: Entry): boolean => entry.record.candidate && !isSuspect(entry);

/** How long a node that has resigned does not lead, unless another one has led since (E13). */
export const RESIGNED_MS = 10_000;
/** A node that has lost its lead by a stall must run for so long without another one (E8). */
export const STEADY_MS = 10_000;
