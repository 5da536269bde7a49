import { expect, test } from 'vitest';
import { hasUnloggedRevisions } from '../../src/replicated/protocol/client/losses.ts';
import { packCalls } from '../../src/replicated/protocol/log.ts';
import type { LoggedCall, Snapshot } from '../../src/replicated/protocol/snapshot.ts';

const from = { id: 'n1', instance: 'n1-1', user: 'ann' };
const ran: LoggedCall = { id: 3, name: 'add', time: 0, from };
const waiting: LoggedCall = { ...ran, isWaiting: true };

/** A history whose log has only the caller's fourth call, which a replay has undone. */
function historyWith({ previousId, skippedId }: { previousId: number; skippedId: number }) {
  const [chunk] = packCalls([{ ...ran, id: 4, previousId, error: 'taken' }]);
  const record = { instance: from.instance, id: 4, undoneId: 4, skippedId };
  const log = { first: 2, last: 2, chunks: { 2: chunk } };
  return { callers: [record], retired: [], log } as unknown as Snapshot;
}

test.each([
  ['a waiting call that its author abandoned', false, waiting, { previousId: 2, skippedId: 0 }],
  ['a waiting call that has left the log', true, waiting, { previousId: 3, skippedId: 0 }],
  ['a waiting call that a replay skipped', true, waiting, { previousId: 2, skippedId: 3 }],
  ['a call that ran on another fork', true, ran, { previousId: 2, skippedId: 0 }],
])('R23: for %s, isTruncated is %s', (_, isTruncated, suspect, history) => {
  expect(hasUnloggedRevisions(historyWith(history), [suspect], 'ann', [])).toBe(isTruncated);
});
