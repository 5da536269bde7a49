// The copy that a visitor offers to an unused room's server (D23). Unlike every other snapshot that
// the server holds, it has not come from the server's own actions, so nothing has bounded it yet.
import { sizeOf } from '../../value/json.ts';
import { MAX_TIMERS } from '../actions.ts';
import { MAX_CALLER_RECORDS, MAX_RETIRED_GROUPS } from '../callers.ts';
import { MAX_LOG_CHUNKS, withoutFullChunks } from '../log.ts';
import type { Update } from '../messages.ts';
import { MAX_ACTION_BYTES, MAX_STATE_BYTES, type Snapshot } from '../snapshot.ts';

/** Fits the largest state, with its caller table and a result that has not been released yet. */
export const MAX_COPY_BYTES = MAX_STATE_BYTES + 2 * MAX_ACTION_BYTES;

/** Leaves out the log if the snapshot would not fit otherwise. */
export function copyOf(head: Snapshot): Snapshot {
  return sizeOf(head) > MAX_COPY_BYTES ? withoutFullChunks(head) : head;
}

/** @throws RangeError unless {@link copyOf} could have made this copy from a real room. */
export function checkCopy({ snapshot, deltas }: Update): void {
  // Each delta can copy the whole state, and all of them would be applied in one task.
  if (deltas.length > 0) throw new RangeError('a copy has deltas');
  if (!snapshot) return;

  // The limit on the message's length is not enough, because a number such as 1e20 takes more bytes
  // when it is serialized again.
  checkLimit('bytes', sizeOf(snapshot), MAX_COPY_BYTES);
  checkLimit('bytes in its value', sizeOf(snapshot.value), MAX_STATE_BYTES);

  // Steps trim these lists one item at a time, which takes minutes if they are far too long.
  checkLimit('callers', snapshot.callers.length, MAX_CALLER_RECORDS);
  checkLimit('groups of retired callers', snapshot.retired.length, MAX_RETIRED_GROUPS);
  checkLimit('timers', snapshot.timers.length, MAX_TIMERS);

  const numbers = Object.keys(snapshot.log.chunks);
  checkLimit('chunks in its log', numbers.length, MAX_LOG_CHUNKS);
  if (!numbers.every((number) => /^\d{1,16}$/.test(number))) {
    throw new RangeError('a copy has a chunk with an invalid number');
  }
}

/** The message of a `copy-too-large` fault, on either side. */
export function describeRefusal(copy: string): string {
  return `The room's server has not adopted ${copy}, which is too large: with the results that callers have yet to receive, it exceeds ${MAX_COPY_BYTES} bytes. Only the calls in its log are replayed. Return less from actions.`;
}

function checkLimit(what: string, count: number, limit: number): void {
  if (count > limit) throw new RangeError(`a copy is too large: it has more than ${limit} ${what}`);
}
