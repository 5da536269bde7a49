// Decides which history continues when forks meet. The calls of the others are replayed on it (R12).
import { compareStamps } from '../ballot.ts';
import { missingChunkOf } from '../log.ts';
import type { Header, Snapshot } from '../snapshot.ts';
import { isQuorum } from '../voters.ts';
import { newestHeader, type Report, votesOf } from './mode.ts';

export interface Fork {
  /** The newest snapshot among the holders. */
  readonly header: Header;
  readonly hasQuorum: boolean;
}

/**
 * Orders histories by strength. Work that a majority agreed on counts first, or one offline phone could
 * overturn a room. Calls count before timers, or an idle member's repeating timer would beat real work.
 * No history beats its own descendant.
 */
export function compareHistories(a: Header, b: Header): number {
  const [agreedA, agreedB] = [a.provisional ?? a, b.provisional ?? b];
  return (
    agreedA.callCount - agreedB.callCount ||
    agreedA.index - agreedB.index ||
    a.callCount - b.callCount ||
    a.index - b.index ||
    compareStamps(a, b)
  );
}

/** Groups reports by fork, strongest first. */
export function rankForks(reports: readonly Report[]): Fork[] {
  const ids = new Set(reports.flatMap(({ header }) => header?.fork ?? []));
  const forks = [...ids].map((id): Fork => {
    const holders = reports.filter(({ header }) => header?.fork === id);
    const header = newestHeader(holders) as Header;
    return { header, hasQuorum: isQuorum(header.voters, votesOf(holders)) };
  });
  return forks.sort((a, b) => compareHistories(b.header, a.header));
}

/** Whether a late report would have been chosen over `head`, so that it must not be overwritten. */
export function isContender({ header }: Report, head: Header): boolean {
  return header !== null && header.fork !== head.fork && compareHistories(header, head) > 0;
}

/**
 * Ends a provisional period once most of the awaited devices vote again. It also ends before the log
 * stops covering it, because a history that can no longer be replayed had better win the merge.
 */
export function reviewProvisional(snapshot: Snapshot): Snapshot {
  const { provisional, voters, callCount, log } = snapshot;
  if (!provisional) return snapshot;
  const voting = Object.values(voters[0] ?? {});
  const returned = provisional.devices.filter((device) => voting.includes(device));
  const loggedCount = Object.values(log.chunks).reduce((sum, { calls }) => sum + calls.length, 0);
  const isOver =
    2 * returned.length > provisional.devices.length ||
    // A newcomer's log is short only because it has yet to fetch the rest.
    (callCount - provisional.callCount > loggedCount && missingChunkOf(log) === undefined);
  return isOver ? { ...snapshot, provisional: null } : snapshot;
}
