// The Paxos acceptor (Lamport, "Paxos Made Simple", section 2.2).
import { sizeOf } from '../value/json.ts';
import { type Ballot, compareBallots, compareStamps, NO_BALLOT, stampOf } from './ballot.ts';
import { applyDelta } from './delta.ts';
import { addChunk, applyUpdate, type History, updateSince } from './history.ts';
import type { Message, Request, Write } from './messages.ts';
import { headerOf } from './snapshot.ts';

export interface AcceptorState {
  /** Identifies the memory or storage that holds this state. `null` if it must not vote (R6). */
  readonly voter: string | null;
  /** Never decreases, and is never below the ballot of the history's head. */
  readonly promised: Ballot;
  readonly history: History | null;
}

export function emptyAcceptor(voter: string | null): AcceptorState {
  return { voter, promised: NO_BALLOT, history: null };
}

/**
 * Applies a request atomically. Returns the same object if there is nothing new to store (R2).
 *
 * @param apply - Applies each of the request's deltas.
 * @throws if the request contains a malformed delta.
 */
export function applyRequest(
  state: AcceptorState,
  request: Write,
  apply = applyDelta,
): AcceptorState {
  const { ballot } = request;
  if (request.type === 'chunk') {
    // Another ballot may continue another fork, whose chunks have the same numbers.
    if (state.history?.head.ballot !== ballot) return state;
    return { ...state, history: addChunk(state.history, request.number, request.chunk) };
  }

  // A newer coordinator has recovered from what this acceptor reported. If the old one could still
  // commit a step here, its caller would see a success that the newer one then overwrites.
  if (compareBallots(ballot, state.promised) < 0) return state;

  if (request.type === 'accept' && request.update) {
    const history = applyUpdate(state.history, request.update, apply);
    // A delayed update can carry a snapshot that this acceptor is already past. Storing it would
    // take back a step that has been acknowledged, and perhaps committed on the strength of that
    // vote.
    const isNewer = history && compareStamps(history.head, stampOf(state.history?.head)) > 0;
    if (isNewer && history.head.ballot === ballot) return { ...state, promised: ballot, history };
  }

  return ballot === state.promised ? state : { ...state, promised: ballot };
}

/** What a member adds to its acceptor's replies. The shared journal of tabs has nothing to add. */
export type Observations = Pick<Message<'promise'>, 'time' | 'isCommitted'> &
  Pick<Message<'accepted'>, 'settledId'> & { readonly wantsTime: boolean };

const NO_OBSERVATIONS = { time: 0, isCommitted: false, settledId: 0, wantsTime: false };

/** The reply to a request that has been applied and stored. */
export function replyTo(
  request: Request,
  { voter, promised: ballot, history }: AcceptorState,
  { settledId, wantsTime, ...observations }: Observations = NO_OBSERVATIONS,
): Message {
  if (request.ballot !== ballot) return { type: 'nack', ballot };

  if (request.type === 'accept') {
    const { sequence } = request;
    const stamp = stampOf(history?.head);
    return {
      type: 'accepted',
      ballot,
      sequence,
      voter,
      stamp,
      settledId,
      ...(wantsTime && { wantsTime }),
    };
  }

  if (request.type === 'fetch') {
    const update = history ? updateSince(history, request.base) : { deltas: [] };
    return { type: 'fetched', ballot, update };
  }

  const header = history && headerOf(history.head);
  const bytes = history ? sizeOf(history.head) : 0;
  return { type: 'promise', ballot, voter, header, bytes, ...observations };
}
