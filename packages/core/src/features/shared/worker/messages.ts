import type { Payload, PostedError, ReturnAddress } from '../../service/delegate.ts';
import type { CallContext } from '../../service/index.ts';

export interface OpenMessage {
  type: 'open';
  name: string;
  cluster: string;
  key: string;
  epoch: number;
  previous: unknown;
  openTimeoutMs: number;
}

export interface CallMessage {
  type: 'call';
  id: number;
  method: string;
  input: unknown;
  call: Pick<CallContext, 'id' | 'from' | 'epoch'>;
  scopeId: string | undefined;
  returnAddress: ReturnAddress | undefined;
}

export interface BatchMessage {
  type: 'batch';
  /** A ping to answer first. In a message of its own, another task could run between the two. */
  pingId: number | undefined;
  /** All but the first start only until the batch has expired. */
  calls: readonly CallMessage[];
  /** How long after `sentAt` the first call may start. */
  firstLeaseMs: number;
  /** By `Date.now()`. */
  sentAt: number;
}

/** Requests more of the stream that the call `callId` returned. */
export interface NextMessage {
  type: 'next';
  /** As in a batch. */
  pingId: number | undefined;
  id: number;
  callId: number;
}

/** From the page to its worker. */
export type PageMessage =
  | OpenMessage
  | BatchMessage
  | NextMessage
  | { type: 'abort' | 'ping'; id: number }
  | { type: 'release'; scopeId: string }
  /** Answers `flush`. */
  | { type: 'flushed'; cost: number }
  /** Asks the worker to run the cleanup function that its factory returned. */
  | { type: 'close' };

/** Answers `call` or `next`. */
export type ReplyMessage = { id: number } & (
  | { type: 'result'; payload: Payload }
  /**
   * Answers `next`. An empty list ends the stream. Only an `eventStream()` has several items ready.
   */
  | { type: 'items'; payloads: Payload[] }
  | { type: 'streaming'; isEventStream: boolean }
  | { type: 'error'; error: PostedError }
);

/** From the worker to its page. */
export type WorkerMessage =
  | ReplyMessage
  /** `hello`: `expose()` has run. `superseded`: a newer leader's worker has made this one exit. */
  | { type: 'hello' | 'superseded' }
  | { type: 'opened'; hasCleanup: boolean }
  /** The cleanup has settled. */
  | { type: 'closed' }
  /**
   * A method has returned a promise while other calls are running, so it is not blocking right now.
   */
  | { type: 'returned'; id: number }
  /** The worker is waiting for a previous one that may still write to storage, or no longer is. */
  | { type: 'blocked' | 'unblocked' }
  /** The worker has exited because site data was cleared. */
  | { type: 'cleared' }
  /** The event loop got past a `ping`, or past a `call` or `next` that has no reply yet. */
  | { type: 'pong'; id: number }
  /** The batch has expired, and the rest of it will not start. */
  | { type: 'declined' }
  /** Nothing will start any more. The reason follows. */
  | { type: 'stopped' }
  | { type: 'publish' | 'emit'; value: unknown }
  /** Events were dropped because the page had fallen behind. */
  | { type: 'gap' }
  /**
   * Asks the page to confirm that it has read the values and events so far, which cost this much.
   */
  | { type: 'flush'; cost: number }
  | { type: 'fail'; error: PostedError; retry: boolean }
  /** The factory threw. */
  | { type: 'threw'; error: PostedError };

/**
 * Keeps these messages apart from others that the application or a library exchanges with the
 * worker.
 */
export interface Envelope<Message> {
  doyen?: Message;
}

/** Whether a batch's lease has ended. A clock that was set back ends it too. */
export function hasExpired(sentAt: number, leaseMs = LEASE_MS): boolean {
  return Math.abs(Date.now() - sentAt) > leaseMs;
}

const LEASE_MS = 25;
