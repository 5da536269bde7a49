// The Paxos acceptor (Lamport, "Paxos Made Simple", section 2.2).
import { sizeOf } from '../value/json.ts';
import { type Ballot, compareBallots, compareStamps, NO_BALLOT, stampOf } from './ballot.ts';
import { applyUpdate, type History, updateSince } from './history.ts';
import type { Message, Request } from './messages.ts';
import { headerOf } from './snapshot.ts';

export interface AcceptorState {
  /** Identifies the memory or storage that holds this state. `null` if it must not vote (R6). */
  readonly voter: string | null;
  readonly promised: Ballot;
  readonly history: History | null;
}

export function emptyAcceptor(voter: string | null): AcceptorState {
  return { voter, promised: NO_BALLOT, history: null };
}

/**
 * Applies a request atomically. Returns the same object if there is nothing new to store (R2).
 *
 * @throws if the request contains a malformed delta.
 */
export function applyRequest(state: AcceptorState, request: Request): AcceptorState {
  const { ballot } = request;
  if (compareBallots(ballot, state.promised) < 0) return state;
  if (request.type === 'accept' && request.update) {
    const history = applyUpdate(state.history, request.update);
    const isNewer = history && compareStamps(history.head, stampOf(state.history?.head)) > 0;
    if (isNewer && history.head.ballot === ballot) return { ...state, promised: ballot, history };
  }
  return ballot === state.promised ? state : { ...state, promised: ballot };
}

/** What a member adds to its acceptor's replies. The shared journal of tabs has nothing to add. */
export type Observations = Pick<
  Message<'promise'>,
  'time' | 'committedIndex' | 'isDefeated' | 'wasLeaderless'
> &
  Pick<Message<'accepted'>, 'settledId'>;

const NO_OBSERVATIONS = { time: 0, committedIndex: 0, isDefeated: false, settledId: 0 };

/** The reply to a request that has been applied and stored. */
export function replyTo(
  request: Request,
  { voter, promised: ballot, history }: AcceptorState,
  { settledId, ...observations }: Observations = NO_OBSERVATIONS,
): Message {
  if (request.ballot !== ballot) return { type: 'nack', ballot };
  if (request.type === 'accept') {
    const { sequence } = request;
    return { type: 'accepted', ballot, sequence, voter, stamp: stampOf(history?.head), settledId };
  }
  if (request.type === 'fetch') {
    const update = history ? updateSince(history, request.base) : { deltas: [] };
    return { type: 'fetched', ballot, update };
  }
  const header = history && headerOf(history.head);
  const bytes = history ? sizeOf(history.head) : 0;
  return { type: 'promise', ballot, voter, header, bytes, ...observations };
}
