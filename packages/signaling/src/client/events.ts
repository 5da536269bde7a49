import type { ErrorCode, LeftReason } from '../protocol/protocol.ts';

/** The client's `state` changed. */
export class StateChangeEvent extends Event {
  constructor() {
    super('statechange');
  }
}

/** The client has joined or rejoined the room, and its `peers` are up to date. */
export class ReadyEvent extends Event {
  constructor() {
    super('ready');
  }
}

/** A peer joined the room (`joined`), lost its connection (`away`) or reconnected (`back`). */
export class PeerEvent extends Event {
  readonly peer: string;
  readonly meta: string | undefined;
  constructor(type: 'joined' | 'away' | 'back', peer: string, meta?: string) {
    super(type);
    this.peer = peer;
    this.meta = meta;
  }
}

/** A known peer left the room. It may still be running. */
export class LeftEvent extends Event {
  readonly peer: string;
  readonly reason: LeftReason;
  constructor(peer: string, reason: LeftReason) {
    super('left');
    this.peer = peer;
    this.reason = reason;
  }
}

/** A peer sent `data`. The server sets `from`, so peers cannot forge it. */
export class SignalEvent extends Event {
  readonly from: string;
  readonly data: string;
  constructor(from: string, data: string) {
    super('signal');
    this.from = from;
    this.data = data;
  }
}

/**
 * The code of a {@link SignalingErrorEvent}: an {@link ErrorCode} or one of these local failures.
 *
 * - `token_failed`: `token()` threw or returned an invalid token. Check `cause`. The client
 * retries.
 * - `socket_blocked`: the platform refused to create the socket. Use `wss:` on HTTPS pages, and
 * allow the server in the `connect-src` directive. The client does not retry.
 */
export type ClientErrorCode = ErrorCode | 'token_failed' | 'socket_blocked';

/** An operation failed. The connection stays open unless `state` also changes. */
export class SignalingErrorEvent extends Event {
  readonly code: ClientErrorCode;
  /** The `ref` passed to the rejected `send()`. */
  readonly ref: string | undefined;
  /** How long to wait before retrying, in milliseconds. */
  readonly retryMs: number | undefined;
  readonly cause: unknown;
  constructor(
    code: ClientErrorCode,
    { ref, retryMs, cause }: { ref?: string | undefined; retryMs?: number; cause?: unknown } = {},
  ) {
    super('error');
    this.code = code;
    this.ref = ref;
    this.retryMs = retryMs;
    this.cause = cause;
  }
}

/** Events of a {@link SignalingClient} by name. */
export interface SignalingEventMap {
  statechange: StateChangeEvent;
  ready: ReadyEvent;
  joined: PeerEvent;
  away: PeerEvent;
  back: PeerEvent;
  left: LeftEvent;
  signal: SignalEvent;
  error: SignalingErrorEvent;
}

/** An `EventTarget` typed with the events of a {@link SignalingClient}. */
export interface SignalingEventTarget
  extends Omit<EventTarget, 'addEventListener' | 'removeEventListener'> {
  addEventListener<Type extends keyof SignalingEventMap>(
    type: Type,
    listener: ((event: SignalingEventMap[Type]) => void) | null,
    options?: Parameters<EventTarget['addEventListener']>[2],
  ): void;
  removeEventListener<Type extends keyof SignalingEventMap>(
    type: Type,
    listener: ((event: SignalingEventMap[Type]) => void) | null,
    options?: Parameters<EventTarget['removeEventListener']>[2],
  ): void;
}

/** The platform's `EventTarget`, with these types. */
export const SignalingEventTarget = EventTarget as new () => SignalingEventTarget;
