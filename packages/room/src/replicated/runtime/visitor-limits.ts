// Limits the size of what a room's server parses for a visitor (D33). Parsing cannot be
// interrupted, so a huge message would block every room in the process. Each limit is therefore
// checked before parsing, and is just above what an honest page sends.
import { MAX_WINDOW_BYTES, type Message, type TransferKind } from '../protocol/messages.ts';
import { MAX_COPY_BYTES } from '../protocol/modes/adoption.ts';
import { MAX_ACTION_BYTES } from '../protocol/snapshot.ts';
import type { Part } from '../transfer/frames.ts';
import { sizeOf } from '../value/json.ts';

/** @throws RangeError if a page would have sent this packet in parts. */
export function checkVisitorPacket(data: Uint8Array): void {
  if (data.length > MAX_VISITOR_PACKET_BYTES) {
    throw new RangeError(`a packet is too large: the limit is ${MAX_VISITOR_PACKET_BYTES} bytes`);
  }
}

/**
 * Returns whether the server has any use for a part.
 *
 * @param isUsed - Whether a call has succeeded in the room, which then adopts no copy.
 * @throws RangeError if no page would send its server the transfer that this part belongs to.
 */
export function admitsVisitorPart({ kind, total, sources }: Part, isUsed: boolean): boolean {
  // Packing would bypass the size limit, because a 16-byte instruction can expand to a megabyte.
  if (sources) throw new RangeError('a transfer to the server is packed');
  const limit = (MAX_VISITOR_TRANSFER_BYTES[kind] ?? 0) + ENVELOPE_BYTES;
  if (total > limit) {
    throw new RangeError(`a transfer of "${kind}" is too large: the limit is ${limit} bytes`);
  }
  // A room that is in use ignores a copy. Sending one is not a violation, because the room may have
  // asked for it just before it adopted another.
  return kind !== 'fetched' || !isUsed;
}

/** Whether a message that came whole can add enough to a room to need memory for it (D52). */
export function mayGrowState(message: Message): boolean {
  return message.type in MAX_VISITOR_TRANSFER_BYTES && sizeOf(message) > SMALL_MESSAGE_BYTES;
}

/** Ordinary calls go on while a server is short of memory. */
const SMALL_MESSAGE_BYTES = 4096;
/** The largest honest packet is a promise that lists the voters of a very large room. */
const MAX_VISITOR_PACKET_BYTES = 256 * 1024;
/**
 * A page adds calls to a message until it exceeds the window, so the message can be larger by one
 * call's input. In a replay, that call can also carry an error.
 */
const LARGEST_CALLS_BYTES = MAX_WINDOW_BYTES + MAX_ACTION_BYTES;
const LARGEST_REPLAY_BYTES = LARGEST_CALLS_BYTES + MAX_ACTION_BYTES;
const MAX_VISITOR_TRANSFER_BYTES: Partial<Record<TransferKind, number>> = {
  calls: LARGEST_CALLS_BYTES,
  replay: LARGEST_REPLAY_BYTES,
  fetched: MAX_COPY_BYTES,
};
/** Leaves room for names, callers and the rest of the message. */
const ENVELOPE_BYTES = 64 * 1024;
