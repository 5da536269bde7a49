import type { HelloMessage } from '../protocol/client-messages.ts';
import type { SignalingLimits } from './limits.ts';
import type { Removal } from './presence.ts';
import type { Member } from './room.ts';
import { Traffic } from './traffic.ts';

/** What a host stores of a connection. How much the client has sent lately is not stored. */
export interface ConnectionState<C> {
  readonly socket: C;
  readonly roomId: string;
  readonly address: string;
  /** The user that the application has named. */
  readonly user: string | undefined;
  readonly phase: 'greeted' | 'authorizing' | 'refused' | 'deferred' | 'joined';
  /** When the phase ends by itself; while joined, when the application's permission ends. */
  readonly deadline: number;
  readonly badMessages: number;
  readonly heardAt: number;
  readonly isPinged: boolean;
}

type Writable<T> = { -readonly [Name in keyof T]: T[Name] };

/** One socket as the hub knows it, from the welcome on. */
export interface Connection<C> extends Writable<ConnectionState<C>> {
  readonly traffic: Traffic;
  hello: HelloMessage | undefined;
  /**
   * Members that the application has removed since the hub asked it about this client. The application may have
   * given its answer before it removed them.
   */
  removals: readonly Removal[];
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
  const { traffic, hello, removals, member, ...state } = connection;
  return state;
}

/** The hub asks a client for a sign of life after so many ms of silence. */
export const askAfterMs = ({ heartbeatMs, idleTimeoutMs }: SignalingLimits): number =>
  // A hidden page may ping only once a minute, but answers a question at once.
  Math.min(1.5 * heartbeatMs, (heartbeatMs + idleTimeoutMs) / 2);
