import type { ErrorCode, LeftReason } from '../protocol/protocol.ts';

/** The client's `state` changed. */
export class StateChangeEvent extends Event {
  constructor() {
    super('statechange');
  }
}

/** The client has entered the room, or entered it again on a new socket. Its `peers` are up to date. */
export class ReadyEvent extends Event {
  constructor() {
    super('ready');
  }
}

/** A peer came into the room (`joined`), lost its socket (`away`) or came back on a new one (`back`). */
export class PeerEvent extends Event {
  readonly peer: string;
  readonly meta: string | undefined;
  constructor(type: 'joined' | 'away' | 'back', peer: string, meta?: string) {
    super(type);
    this.peer = peer;
    this.meta = meta;
  }
}

/** A peer left the room; fires only for a peer that was in the view. A hint, never proof of death. */
export class LeftEvent extends Event {
  readonly peer: string;
  readonly reason: LeftReason;
  constructor(peer: string, reason: LeftReason) {
    super('left');
    this.peer = peer;
    this.reason = reason;
  }
}

/** A peer of the room sent `data`; `from` was stamped by the server. */
export class SignalEvent extends Event {
  readonly from: string;
  readonly data: string;
  constructor(from: string, data: string) {
    super('signal');
    this.from = from;
    this.data = data;
  }
}

/** Why the server refused a message; or the client's `token` failed, or the platform forbids the socket. */
export type ClientErrorCode = ErrorCode | 'token_failed' | 'socket_blocked';

/** The server or the client refused something: see `code`. The connection goes on unless `state` differs. */
export class SignalingErrorEvent extends Event {
  readonly code: ClientErrorCode;
  /** The `ref` of the `send` that was refused. */
  readonly ref: string | undefined;
  /** Earliest time in ms at which a retry can succeed. */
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

/** An `EventTarget` that knows the events of a {@link SignalingClient}. */
export interface SignalingEventTarget
  extends Omit<EventTarget, 'addEventListener' | 'removeEventListener'> {
  addEventListener<Type extends keyof SignalingEventMap>(
    type: Type,
    listener: ((event: SignalingEventMap[Type]) => void) | null,
    options?: AddEventListenerOptions | boolean,
  ): void;
  removeEventListener<Type extends keyof SignalingEventMap>(
    type: Type,
    listener: ((event: SignalingEventMap[Type]) => void) | null,
    options?: EventListenerOptions | boolean,
  ): void;
}

/** The platform's `EventTarget`, with these types. */
export const SignalingEventTarget = EventTarget as new () => SignalingEventTarget;
