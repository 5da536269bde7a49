// Decides which history survives when the sides of a partition meet (R12).
import { ownerOf } from '../ballot.ts';
import { commonIndexOf, type Header, lastIndexOf } from '../snapshot.ts';
import { isQuorum } from '../voters.ts';
import { newestHeader, type Report, votesOf } from './mode.ts';

export interface Fork {
  /** The newest snapshot among the holders. */
  readonly header: Header;
  readonly hasQuorum: boolean;
  /** Whether the coordinator holds this fork and has not lost a merge with it. */
  readonly isOwn: boolean;
  /** Whether the election has decided against this fork's side. */
  readonly isDefeated: boolean;
  readonly deviceCount: number;
  /** No action after this index can have been acknowledged. */
  readonly acknowledgedIndex: number;
}

/**
 * Groups reports by fork, strongest first: by the election's verdict, devices, age and actions. Ages
 * differ only if a newcomer could not reach the room and created the state again.
 */
export function rankForks(
  reports: readonly Report[],
  self: string,
  deviceOf: (instance: string) => string,
): Fork[] {
  const ids = new Set(reports.flatMap(({ header }) => header?.fork ?? []));
  const forks = [...ids].map((id): Fork => {
    const holders = reports.filter(({ header }) => header?.fork === id);
    const header = newestHeader(holders) as Header;
    const hasQuorum = isQuorum(header.voters, votesOf(holders));
    const isOwn = holders.some(({ instance, isDefeated }) => instance === self && !isDefeated);
    const devices = hasQuorum
      ? Object.values(header.voters.at(-1) ?? {})
      : holders.map(({ instance }) => deviceOf(instance));
    return {
      header,
      hasQuorum,
      isOwn,
      isDefeated:
        !isOwn && (holders.some(provesDefeat) || holders.every(({ isDefeated }) => isDefeated)),
      deviceCount: new Set(devices).size,
      acknowledgedIndex: acknowledgedIndexOf(header, holders),
    };
  });
  return forks.sort(
    (a, b) =>
      Number(a.isDefeated) - Number(b.isDefeated) ||
      b.deviceCount - a.deviceCount ||
      a.header.createdAt - b.header.createdAt ||
      b.acknowledgedIndex - a.acknowledgedIndex,
  );
}

/** The strongest fork or, since that loses nothing, one that has all of its actions and more. */
export function winnerOf(ranked: readonly Fork[]): Fork | undefined {
  const isAhead = (fork: Fork, other: Fork) =>
    fork.acknowledgedIndex > other.acknowledgedIndex &&
    commonIndexOf(fork.header, other.header) >= other.acknowledgedIndex;
  let [winner] = ranked;
  for (const fork of ranked) if (winner && isAhead(fork, winner)) winner = fork;
  return winner;
}

/** Whether a late report could have changed the choice of `head`, so that it must not be overwritten. */
export function isContender(report: Report, head: Header): boolean {
  const { header } = report;
  if (!header || header.fork === head.fork) return false;
  const commonIndex = commonIndexOf(header, head);
  if (commonIndex === lastIndexOf(header)) return false;
  return !provesDefeat(report) || commonIndex === lastIndexOf(head);
}

/**
 * Whether one report settles the defeat of its whole fork. Members without a leader adopt the other
 * side's leader one by one, so a late one sees its own allies counted against it and concludes that
 * it has lost. Trusting it would roll back a majority in favor of a returning minority.
 */
function provesDefeat({ isDefeated, wasLeaderless }: Report): boolean {
  return isDefeated && !wasLeaderless;
}

/**
 * A leader that is cut off still runs one more step, which never commits. Counting it would make
 * its fork look as if it had work to lose, so `winnerOf()` would not take a fork that contains
 * everything else. Only the member that proposed the step can know that it was never committed.
 */
function acknowledgedIndexOf(header: Header, holders: readonly Report[]): number {
  const { ballot, lineage } = header;
  const proposer = holders.find(({ instance }) => instance === ownerOf(ballot));
  if (!proposer || lineage.at(-1)?.ballot !== ballot) return lastIndexOf(header);
  const inheritedIndex = lineage.at(-2)?.index ?? 0;
  return Math.min(lastIndexOf(header), Math.max(inheritedIndex, proposer.committedIndex));
}
