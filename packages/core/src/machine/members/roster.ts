// The members of the cluster, and the former ones: one entry an instance, one living instance an id.

import type { MemberChange } from '../../base/cluster-event.ts';
import type { Member } from '../../base/member.ts';
import type { LeaveReason } from '../../base/reasons.ts';
import { emit, wake } from '../context.ts';
import { isUsable, linksOf } from '../links/links.ts';
import { dueAtOf, expedite } from '../links/pings.ts';
import { compareText, hashClaim, hashRecord, type MemberRecord } from '../wire/record.ts';
import { createEntry, type Entry, isSuspect, memberOf } from './entry.ts';
import type { View } from './view.ts';

/** The entry of an instance that is a member. */
export function entryOf(view: View, instance = ''): Entry | undefined {
  const entry = view.known.get(instance);
  return entry?.record.status === 'alive' ? entry : undefined;
}

/** The newest record of an instance, also of one that has ended. */
export function recordOf(view: View, instance: string): MemberRecord | undefined {
  return view.known.get(instance)?.record;
}

/** The newest record of the last leader, also when that has gone, or so long ago that this node has forgotten it. */
export function leaderRecord(view: View): MemberRecord | null {
  const { claim } = view;
  if (!claim) return null;
  const record = recordOf(view, claim.instance) ?? { ...claim, status: 'dead' };
  // If a later record denies the claim, that was forged. It must spread all the same, so that it is outbid (E3).
  return record.claimed < claim.claimed ? { ...record, claimed: claim.claimed } : record;
}

/** All members, this node included; sorted, frozen, the same array until something changes. */
export function membersOf({ cache, alive }: View): readonly Member[] {
  cache.members ??= Object.freeze(
    [...alive.values()].map(({ member }) => member).sort((a, b) => compareText(a.id, b.id)),
  );
  return cache.members;
}

/** All members but this node, in the order in which they follow it on the ring of all instances. */
export function others({ cache, alive, self }: View): readonly Entry[] {
  const isBefore = (entry: Entry) => Number(entry.instance < self.instance);
  cache.others ??= [...alive.values()]
    .sort((a, b) => isBefore(a) - isBefore(b) || compareText(a.instance, b.instance))
    .slice(1);
  return cache.others;
}

/** The other members that this node does not suspect: they can confirm its suspicion of one. */
export function unsuspected(view: View): Entry[] {
  return others(view).filter((entry) => !isSuspect(entry));
}

/** Equal where two nodes know the same living members, and the same newest claim. */
export function digestOf({ cache, alive, claim }: View): number {
  const add = (bits: number, { record }: Entry) => bits ^ hashRecord(record);
  cache.digest ||= [...alive.values()].reduce(add, claim ? hashClaim(claim) : 0);
  return cache.digest;
}

/** Changes this node's own record: a new incarnation, told to all (M3). */
export function changeSelf(view: View, patch: Partial<MemberRecord>): void {
  // The leave is this node's last word, so that no late record revives it (M7).
  if (view.leave) return;
  const { record } = view.self;
  const seen = Math.max(record.incarnation, patch.incarnation ?? 0);
  store(view, { ...record, ...patch, incarnation: seen + 1 });
  view.isSelfDirty = true;
  wake(view);
}

/** Records the newest leadership claim and invalidates the digest, which covers it. */
export function setClaim(view: View, claim: MemberRecord): void {
  view.claim = claim;
  view.cache.digest = 0;
}

export function addMember(view: View, record: MemberRecord): void {
  const { now, intervalMs, options } = view;
  emit(view, { type: 'memberjoin', member: store(view, record).member });
  view.change ??= 'update';
  for (const link of linksOf(view, record.instance)) {
    // This node held it dead, and so pinged it less often. The times differ, so that not all ping it together.
    if (dueAtOf(link) > now + intervalMs) expedite(link, now + options.random() * intervalMs);
  }
}

/** Removes a member, and remembers its last record, so that no stale one revives it. */
export function removeMember(view: View, last: MemberRecord, reason: LeaveReason): void {
  const status = reason === 'leave' ? 'left' : reason === 'replaced' ? 'replaced' : 'dead';
  emit(view, { type: 'memberleave', member: store(view, { ...last, status }).member, reason });
  if (last.instance === view.claim?.instance) view.change = reason;
  view.change ??= 'update';
}

/** Keeps the newest record of an instance, which is a member while its status is `alive`. */
export function store(view: View, record: MemberRecord): Entry {
  const { known, alive } = view;
  const { id, instance, status } = record;
  const entry =
    entryOf(view, instance) ??
    createEntry(record, view.now, view.forgottenSequence, known.get(instance));
  entry.record = record;
  known.delete(instance);
  known.set(instance, entry);
  view.cache = {};
  if (status === 'alive') {
    alive.set(id, entry);
    renewMember(view, entry);
  } else if (alive.get(id) === entry) {
    alive.delete(id);
    entry.alliedUntil = Math.min(entry.alliedUntil, view.now);
  }
  for (const oldest of known.values()) {
    if (known.size - alive.size <= MAX_TOMBSTONES) break;
    if (entryOf(view, oldest.instance)) continue;
    known.delete(oldest.instance);
    view.forgottenSequence = Math.max(view.forgottenSequence, ...oldest.sent.values());
  }
  return entry;
}

/** This node has heard a member, directly or over others: any byte shows that the member lives (M12). */
export function markAlive(view: View, instance: string): void {
  const entry = entryOf(view, instance);
  if (!entry) return;
  entry.heardAt = view.now;
  entry.overdueAt = null;
  if (entry.hint !== 'present' && view.now >= entry.hintUntil) entry.hint = null;
  entry.accusers.clear();
  if (!isSuspect(entry)) return;
  entry.suspectedAt = Infinity;
  announce(view, instance, 'memberalive');
}

/** Tells the application and the election of a `change` of a member, and whether it is reached in another way now. */
export function announce(view: View, instance: string, change?: MemberChange): void {
  const entry = entryOf(view, instance);
  if (!entry) return;
  const hasMoved = entry.member.link !== reachOf(view, entry);
  if (change || hasMoved) renewMember(view, entry);
  if (hasMoved) emit(view, { type: 'linkchange', member: entry.member });
  if (change) emit(view, { type: change, member: entry.member });
  if (change && entry !== view.self) view.change ??= 'update';
}

function renewMember(view: View, entry: Entry): void {
  const status = isSuspect(entry) ? 'suspect' : 'alive';
  entry.member = memberOf(entry.record, status, reachOf(view, entry));
  view.cache.members = undefined;
}

function reachOf(view: View, entry: Entry): Member['link'] {
  if (entry === view.self) return 'self';
  return linksOf(view, entry.instance).some(isUsable) ? 'direct' : 'relayed';
}

/** This node remembers so many ended instances, so that no late record revives them (M8). */
const MAX_TOMBSTONES = 1024;
