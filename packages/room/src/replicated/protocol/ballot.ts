/** A Paxos ballot, written `number/instance`. The owner's instance makes it unique (R1). */
export type Ballot = string;

/** Lower than every real ballot. */
export const NO_BALLOT: Ballot = '0/';

export const createBallot = (number: number, owner: string): Ballot => `${number}/${owner}`;
export const numberOf = (ballot: Ballot): number => Number.parseInt(ballot, 10);
export const ownerOf = (ballot: Ballot): string => ballot.slice(ballot.indexOf('/') + 1);

export function compareBallots(a: Ballot, b: Ballot): number {
  if (a === b) return 0;
  return numberOf(a) - numberOf(b) || (a < b ? -1 : 1);
}

/** Identifies one snapshot, like a term and an index in Raft. */
export type Stamp = { readonly ballot: Ballot; readonly step: number };

/** The stamp of a replica that has no snapshot. */
export const NO_STAMP: Stamp = { ballot: NO_BALLOT, step: 0 };

export function stampOf(snapshot: Stamp | null | undefined): Stamp {
  return snapshot ? { ballot: snapshot.ballot, step: snapshot.step } : NO_STAMP;
}

export function compareStamps(a: Stamp, b: Stamp): number {
  return compareBallots(a.ballot, b.ballot) || a.step - b.step;
}

export const isSameStamp = (a: Stamp, b: Stamp): boolean => compareStamps(a, b) === 0;
