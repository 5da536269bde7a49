import type { HelloMessage } from '../protocol/client-messages.ts';
import type { SignalingLimits } from './limits.ts';
import type { Member } from './room.ts';
import type { Selector } from './selector.ts';
import { Traffic } from './traffic.ts';

/** The persisted state of a connection. Its message rate limits are not persisted. */
export interface ConnectionState<C> {
  readonly socket: C;
  readonly roomId: string;
  readonly address: string;
  /** The user id returned by `authorize`. */
  readonly user: string | undefined;
  readonly phase: 'greeted' | 'authorizing' | 'refused' | 'deferred' | 'joined';
  /** When the phase times out or, once joined, when the permission expires. */
  readonly deadline: number;
  readonly badMessages: number;
  readonly heardAt: number;
  readonly isPinged: boolean;
}

type Writable<T> = { -readonly [Name in keyof T]: T[Name] };

/** The hub's state for one admitted socket. */
export interface Connection<C> extends Writable<ConnectionState<C>> {
  readonly traffic: Traffic;
  hello: HelloMessage | undefined;
  /** When the client last asked for fresh ICE servers, if it has. */
  renewedAt?: number;
  /** Removals requested while authorization was pending, which the verdict may not reflect. */
  removals: readonly Selector[];
  member: Member<C> | undefined;
}

export function newConnection<C>(
  limits: SignalingLimits,
  { socket, room, address, now }: { socket: C; room: string; address: string; now: number },
): Connection<C> {
  return {
    socket,
    roomId: room,
    address,
    user: undefined,
    traffic: new Traffic(limits, now),
    phase: 'greeted',
    deadline: now + limits.helloTimeoutMs,
    hello: undefined,
    removals: [],
    member: undefined,
    badMessages: 0,
    heardAt: now,
    isPinged: false,
  };
}

export function stateOf<C>(connection: Connection<C>): ConnectionState<C> {
  const { traffic, hello, renewedAt, removals, member, ...state } = connection;
  return state;
}

/** How long a client may be silent before the hub pings it. */
export const pingAfterMs = ({ heartbeatMs, idleTimeoutMs }: SignalingLimits): number =>
  // A hidden page may send pings only once a minute, but it answers them immediately.
  Math.min(1.5 * heartbeatMs, (heartbeatMs + idleTimeoutMs) / 2);
