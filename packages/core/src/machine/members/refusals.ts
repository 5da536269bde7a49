// Nodes that cannot be members of one cluster: those with the same id (M18), and those that elect in another way
// (E12). Each end of such a link refuses the other, and goes on. The smaller side does not lead as long as it
// hears the other, so a single node cannot keep others from leading.
import { emit, wake } from '../context.ts';
import { isUsable, type Link, linksOf, type Refusal } from '../links/links.ts';
import { timeoutOf } from '../links/pings.ts';
import { asMessage } from '../wire/message.ts';
import { compareDuplicates, type MemberRecord } from '../wire/record.ts';
import { accusationOf } from './detector.ts';
import type { Entry } from './entry.ts';
import { answeredAt, pingNow } from './pinger.ts';
import { addMember, removeMember, store } from './roster.ts';
import { post, send } from './router.ts';
import type { View } from './view.ts';

export function refuse(view: View, link: Link, refusal: Refusal, message: string): void {
  const { code } = refusal;
  const isFirst = count(view, ({ refused }) => refused?.code === code) === 0;
  if (isFirst) emit(view, { type: 'fault', code, message });
  link.refused = refusal;
  // This node goes on greeting the other end, to hear whether that side has a leader by now.
  link.known = false;
  wake(view);
}

export function refuseDuplicate(view: View, link: Link, id: string, isAhead: boolean): void {
  refuse(view, link, { code: 'duplicate-id', isAhead }, `id "${id}" is used by two nodes`);
}

/**
 * Another instance says that it has the id of a member, so this node asks the member whether it lives. The other one
 * goes on saying so if it lives itself; its first word may have waited in a queue.
 */
export function handleRival(view: View, member: Entry, rival: MemberRecord): void {
  // On a slow network the member gets more time.
  const [link = member.indirect] = linksOf(view, member.instance);
  const silentAt = member.heardAt + Math.max(REPLACE_AFTER_MS, 2 * timeoutOf(link));
  if (member.rival?.instance !== rival.instance) {
    member.rival = { instance: rival.instance, at: view.now };
    pingNow(view, member);
  } else if (answeredAt(view, member) >= member.rival.at) {
    // Both live. The rival names its birth itself, so with an earlier one this node waits for `vouch()`.
    const isLate = view.now >= member.rival.at + view.options.detection.suspicionMs;
    if (isLate || compareDuplicates(member.record, rival) < 0) refuseInstance(view, rival);
    else member.duplicate = rival.instance;
  } else if (view.now >= silentAt) replace(view, member.record, rival);
}

/** A third node has the rival of a member in its roster. If both live, the one with the earlier birth stays. */
export function vouch(view: View, member: Entry, rival: MemberRecord): void {
  if (member.duplicate !== rival.instance) {
    // If the rival lives it outbids this, and so speaks for itself.
    return post(view, rival.instance, accusationOf(rival));
  }
  replace(view, member.record, rival);
  refuseInstance(view, member.record);
}

/** Whether this node is on the smaller side. */
export function isOutnumbered(view: View): boolean {
  const refused = count(view, (link) => link.refused);
  if (refused === 0) return false;
  const surplus = refused - count(view, isUsable) - 1;
  return surplus > 0 || (surplus === 0 && count(view, ({ refused }) => refused?.isAhead) > 0);
}

/** Whether several nodes refuse this one because of its id, and no member accepts it. */
export function isDuplicate(view: View): boolean {
  const duplicates = count(view, ({ refused }) => refused?.code === 'duplicate-id');
  return duplicates > 1 && count(view, isUsable) === 0;
}

/** This instance is never a member here again, and is told so. */
function refuseInstance(view: View, record: MemberRecord): void {
  const refused = store(view, { ...record, status: 'replaced' });
  for (const link of linksOf(view, record.instance)) {
    send(view, link, asMessage(refused.record));
    refuseDuplicate(view, link, record.id, false);
  }
}

function replace(view: View, member: MemberRecord, rival: MemberRecord): void {
  removeMember(view, member, 'replaced');
  addMember(view, rival);
}

/** How many nodes that this one still hears are behind such links. */
function count(view: View, matches: (link: Link) => unknown): number {
  const counts = (link: Link) => link.misses < SILENT_HELLOS && matches(link);
  return [...view.linksByInstance.values()].filter((links) => links.some(counts)).length;
}

/** A refused node that has been silent during so many hellos has probably crashed, and counts no more. */
const SILENT_HELLOS = 10;
/** A new instance replaces an old one that has been silent for so long (M1). */
const REPLACE_AFTER_MS = 1000;
