// Delivers application messages in order and at most once per sender, receiver and channel. Loss
// appears as a gap in sequence numbers. Messages stamped with an outdated epoch are dropped.
import { emit, violation } from '../context.ts';
import { isIndirect, type Link } from '../links/links.ts';
import { asMessage, encode, type Message } from '../wire/message.ts';
import type { Entry } from './entry.ts';
import type { Redelivery } from './redelivery.ts';
import { leaderRecord, others } from './roster.ts';
import { post, routeTo, sendVia } from './router.ts';
import { epochOf, type View } from './view.ts';

/** `to` is a member's id, or `null` for all other members. `instance` narrows it to one (M1a). */
export type Outgoing = Omit<Message<'channel'>, 'type' | 'base' | 'sequence'> & {
  to: string | null;
  instance?: string | null;
  isDisposable?: boolean;
};

/** Returns false if no recipient has a route. */
export function sendData(view: View, outgoing: Outgoing, redelivery?: Redelivery): boolean {
  const { channel, to, instance, data, epoch } = outgoing;
  let isSent = false;
  for (const entry of others(view)) {
    if (to !== null && entry.record.id !== to) continue;
    if (instance && entry.instance !== instance) continue;
    const route = redelivery?.routeTo(entry) ?? routeTo(view, entry.instance);
    if (route.length === 0) continue;

    const base = entry.baseSequence;
    const sequence = (entry.sent.get(channel) ?? base) + 1;
    entry.sent.set(channel, sequence);

    const bytes = encode({ type: 'channel', channel, base, sequence, epoch, data });
    if (!outgoing.isDisposable) redelivery?.keep(bytes, entry, route);
    sendVia(view, bytes, entry.instance, route, 'data');
    isSent = true;
  }

  return isSent;
}

export function handleData(
  view: View,
  message: Message<'channel'>,
  sender: Entry,
  link: Link,
): void {
  const { member: from, received } = sender;
  const { channel, base, sequence, epoch, data } = message;
  const last = received.get(channel) ?? base;
  if (sequence <= last) return;

  if (!received.has(channel) && received.size >= MAX_CHANNELS) {
    violation(view, link.peer, 'M11', `more than ${MAX_CHANNELS} channels`);
    return;
  }

  received.set(channel, sequence);
  const missed = sequence - last - 1;
  if (missed > 0) emit(view, { type: 'gap', channel, from, missed });

  const newerLeader = epoch > 0 && epoch < epochOf(view) && leaderRecord(view);
  const isRelayed = isIndirect(link);
  if (!newerLeader) {
    emit(view, { type: 'message', channel, from, data, epoch, isRelayed });
    return;
  }

  // Inform the stale sender of the current leader (X1).
  post(view, sender.instance, asMessage(newerLeader));
  emit(view, { type: 'stale', channel, from, epoch });
}

/** Maximum incoming channels per member (M11). */
const MAX_CHANNELS = 256;
