import { nameOf } from '../name.ts';
import type { Replica } from './replica.ts';

/** A snapshot of the state that the page displays. */
export interface Situation {
  /** The value of `node.state`. */
  readonly state: string;
  readonly self: string;
  readonly leader: string | null;
  /** Whether the leader is suspect. */
  readonly isLeaderQuiet: boolean;
  readonly epoch: number;
  readonly tabs: number;
  /** `null` if any tab has no browser key. */
  readonly browsers: number | null;
  /** The provider's status. It is `disconnected` only once the provider has stopped retrying. */
  readonly status: 'connecting' | 'connected' | 'disconnected';
  /** Whether this replica has caught up with the server. */
  readonly isSynced: boolean;
  /** The server's count for this document. */
  readonly sockets: number | null;
  /** Whether the last request for that count failed. */
  readonly isUnanswered: boolean;
}

export function situationOf(replica: Replica): Situation {
  const { node, provider, sockets } = replica;
  const leader = node.leadership.current?.id ?? null;
  return {
    state: node.state,
    self: node.id,
    leader,
    isLeaderQuiet: node.members.some(({ id, status }) => id === leader && status === 'suspect'),
    epoch: node.leadership.epoch,
    tabs: node.members.length,
    browsers: replica.browsers,
    status: provider.wsconnected
      ? 'connected'
      : provider.shouldConnect
        ? 'connecting'
        : 'disconnected',
    isSynced: provider.synced,
    sockets: sockets.count,
    isUnanswered: sockets.isUnanswered,
  };
}

export function hasEnded({ state }: Situation): boolean {
  return state === 'left' || state === 'failed';
}

/** Returns the status headline. */
export function headlineOf(situation: Situation): string {
  const { state, self, leader, isLeaderQuiet, status } = situation;
  if (hasEnded(situation)) return 'This tab has left.';
  if (leader === null) return state === 'joining' ? 'Looking for others…' : 'Electing a leader…';
  const isConnected = status === 'connected';
  if (leader === self) {
    return isConnected
      ? 'This tab leads and holds the socket.'
      : 'This tab leads but is not connected.';
  }
  const name = nameOf(leader);
  if (isLeaderQuiet) return `${name} leads but is not responding.`;
  return isConnected ? `${name} leads. This tab syncs through it.` : `${name} leads.`;
}

export function roleOf(situation: Situation): string {
  const { self, leader, isLeaderQuiet, status } = situation;
  if (hasEnded(situation)) return 'none';
  if (leader === null || isLeaderQuiet || status !== 'connected') return 'offline';
  return leader === self ? 'holds the socket' : `syncs through ${nameOf(leader)}`;
}

/** What to try next, or what is wrong. */
export function hintOf(situation: Situation): string {
  if (hasEnded(situation))
    return 'It now uses a socket of its own. Reload the page to share one again.';
  const { status, isUnanswered, isLeaderQuiet, tabs, self, leader, sockets } = situation;
  if (status !== 'connected' && isUnanswered) {
    return 'The server is not responding. Keep this tab open, and it will upload its edits later.';
  }
  if (isLeaderQuiet) {
    return 'If it stays silent, another tab takes over within about 20 s.';
  }
  if (status === 'disconnected')
    return 'The server closed the connection permanently. Reload the page to try again.';
  if (status === 'connecting') return 'Connecting to the server…';
  if (sockets !== null && sockets > 1) {
    return 'An earlier socket has not closed yet, or some tabs cannot reach each other and connect separately.';
  }
  if (tabs === 1)
    return 'Open more tabs, here and in another browser. The server will still have one socket.';
  return leader === self
    ? 'Close this tab: another one takes over the socket.'
    : 'Close the leader’s tab, or its whole browser: another tab takes over the socket.';
}

export function tabsOf({ tabs, browsers }: Situation): string {
  const count = tabs === 1 ? '1 tab' : `${tabs} tabs`;
  if (browsers === null) return count;
  return `${count} in ${browsers === 1 ? '1 browser' : `${browsers} browsers`}`;
}
