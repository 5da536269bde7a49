import type { Json } from '../value/json.ts';
import type { Ballot, Stamp } from './ballot.ts';
import type { VoterSet } from './voters.ts';

/** The part of a snapshot that a new coordinator needs in order to choose one. */
export type Header = Stamp & {
  /** The ballot that last proceeded without a quorum, or that created the state (R11). */
  readonly fork: Ballot;
  /** One set, or the old and the new set during a reconfiguration (R6). */
  readonly voters: readonly VoterSet[];
  /** The last action of each recent ballot, oldest first. It shows where two forks diverged. */
  readonly lineage: readonly Position[];
  readonly version: number;
  /** The wall clock of the member that created the state. */
  readonly createdAt: number;
};

/** The single value that Paxos agrees on: the application's data and all that moves with it. */
export type Snapshot = Header & {
  readonly value: Json;
  /** The state's clock when this snapshot was proposed (R10). */
  readonly time: number;
  /** Sorted by `dueAt`. */
  readonly timers: readonly Timer[];
  readonly callers: readonly CallerRecord[];
  /** Callers whose last action has an index up to this one may have been evicted (R8). */
  readonly horizon: number;
};

/** Identifies an action. Indexes count the actions of a history from 1. */
export type Position = { readonly ballot: Ballot; readonly index: number };

/** An entry in the client table of Viewstamped Replication (Liskov and Cowling 2012, section 4). */
export type CallerRecord = {
  readonly instance: string;
  /** The id and index of the caller's last executed call. */
  readonly id: number;
  readonly index: number;
  /** Outcomes that the caller may not have seen yet. */
  readonly outcomes: readonly Outcome[];
};

export type Outcome = {
  readonly id: number;
  readonly index: number;
  readonly result?: Json;
  /** The serialized error, if the action threw. */
  readonly error?: Json;
};

export type Invocation = { readonly name: string; readonly input?: Json };
export type Caller = { readonly id: string; readonly instance: string; readonly meta?: Json };
export type Timer = Invocation & { readonly dueAt: number; readonly from: Caller };

export function headerOf({
  ballot,
  step,
  fork,
  voters,
  lineage,
  version,
  createdAt,
}: Header): Header {
  return { ballot, step, fork, voters, lineage, version, createdAt };
}

/** The index of the last action, or 0 if there is none. */
export const lastIndexOf = ({ lineage }: Header): number => lineage.at(-1)?.index ?? 0;

/** The index of the last action that two histories are known to share. */
export function commonIndexOf(a: Header, b: Header): number {
  const shared = a.lineage.map(({ ballot, index }) =>
    Math.min(index, b.lineage.find((other) => other.ballot === ballot)?.index ?? 0),
  );
  return Math.max(0, ...shared);
}

/** Whether old ballots may have been dropped from the lineage, hiding a common ancestor. */
export const isLineageTruncated = ({ lineage }: Header): boolean => lineage.length >= MAX_LINEAGE;

/** Counts one more action in the snapshot's ballot. */
export function advanceIndex(snapshot: Snapshot): Snapshot {
  const { ballot, lineage } = snapshot;
  const earlier = lineage.filter((position) => position.ballot !== ballot).slice(1 - MAX_LINEAGE);
  return { ...snapshot, lineage: [...earlier, { ballot, index: lastIndexOf(snapshot) + 1 }] };
}

export function findCaller({ callers }: Snapshot, instance: string): CallerRecord | undefined {
  return callers.findLast((caller) => caller.instance === instance);
}

export const MAX_LINEAGE = 64;
/** The value and its timers, as JSON. With the caller table, a snapshot fits into one message. */
export const MAX_STATE_BYTES = 4 * 1024 * 1024;
/** An action's input, result or error, as JSON. */
export const MAX_ACTION_BYTES = 1024 * 1024;
