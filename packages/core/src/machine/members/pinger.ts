// Pings the other members, over their links and over each other, and knows who has answered.
import { wake } from '../context.ts';
import { isAccepted, type Link, linksOf } from '../links/links.ts';
import { dueAtOf, expedite, isPingDue, notePing, restartPings } from '../links/pings.ts';
import { type Entry, isSuspect } from './entry.ts';
import { announce, digestOf, entryOf, others } from './roster.ts';
import { send } from './router.ts';
import type { View } from './view.ts';

/** Pings the other end of a link when that is due. */
export function pollPing(view: View, link: Link): void {
  if (!isAccepted(link)) return;
  if (view.now >= dueAtOf(link)) {
    if (isPingDue(link, view.now)) {
      const sequence = ++view.sequence;
      notePing(link, { sequence, at: view.now }, intervalOf(view, entryOf(view, link.instance)));
      send(view, link, { type: 'ping', sequence, digest: digestOf(view) });
    }
    announce(view, link.instance);
  }
  wake(view, dueAtOf(link));
}

/** Pings a member over other members as soon as its direct links begin to miss. */
export function pollIndirectProbe(view: View, { instance, indirect }: Entry): void {
  const isAnswered = linksOf(view, instance).some(({ misses }) => misses < INDIRECT_PROBE_MISSES);
  if (isAnswered) restartPings(indirect, view.now);
  else pollPing(view, indirect);
}

/** Makes a ping due at once: on every way to one member, or on all links. */
export function pingNow(view: View, entry?: Entry): void {
  for (const link of entry ? routesTo(view, entry) : view.links.values()) expedite(link, view.now);
  wake(view);
}

/** When this node sent the latest ping that a member has answered, over any way. */
export function answeredAt(view: View, entry: Entry): number {
  return Math.max(...routesTo(view, entry).map((link) => link.answeredAt));
}

export function routesTo(view: View, { instance, indirect }: Entry): Link[] {
  return [...linksOf(view, instance), indirect];
}

/** Whether this node is one of a member's watchers, which tell all others when they suspect it (M13). */
export function watches(view: View, entry: Entry): boolean {
  const isLeader = entry.instance === view.claim?.instance;
  return others(view).indexOf(entry) < (isLeader ? MAX_LEADER_WATCHERS : MAX_WATCHERS);
}

function intervalOf(view: View, entry: Entry | undefined): number {
  if (!entry) return DEAD_PING_INTERVAL_MS;
  if (entry.hint === 'away' && !isSuspect(entry)) return AWAY_PING_INTERVAL_MS;
  // If any node suspects the member, all watch it, since each one judges for itself.
  const isWatched = isSuspect(entry) || entry.accusers.size > 0 || watches(view, entry);
  return isWatched ? view.intervalMs : UNWATCHED_PING_INTERVAL_MS;
}

/** After so many direct misses this node pings over others, too: in time for an answer before it suspects. */
const INDIRECT_PROBE_MISSES = 2;
/** So many members watch each one. Up to one more than this, everybody watches everybody. */
const MAX_WATCHERS = 8;
/** Users wait while the leader is silent, so more members watch it; still more would only load the leader. */
const MAX_LEADER_WATCHERS = 32;
/** A member that the signaling server has lost gets four chances to answer within its second (M17). */
const AWAY_PING_INTERVAL_MS = 250;
/** This node also pings instances that it holds dead, so a partition heals within this and a round trip (M8). */
const DEAD_PING_INTERVAL_MS = 2000;
/** This node also pings members that only others watch, so that it does not rely on a dead link for long. */
const UNWATCHED_PING_INTERVAL_MS = 10_000;
