import { type LeftReason, MAX_VIEW_PEERS, type PeerInfo } from '../protocol/protocol.ts';
import { LeftEvent, PeerEvent } from './events.ts';

/** One change of the room: the server tells it, or a full list shows it. */
type Change =
  | (PeerInfo & { readonly type: 'joined' })
  | { readonly type: 'away' | 'back'; readonly peer: string }
  | { readonly type: 'left'; readonly peer: string; readonly reason: LeftReason };

/** The peers of a room as this client was told. */
export class View {
  readonly #peers = new Map<string, PeerInfo>();

  get peers(): ReadonlyMap<string, PeerInfo> {
    return this.#peers;
  }

  /** Applies one change; gives the event to fire, or nothing when it changes nothing. */
  apply(change: Change): Event | undefined {
    const { type, peer } = change;
    const known = this.#peers.get(peer);
    if (type === 'left')
      return this.#peers.delete(peer) ? new LeftEvent(peer, change.reason) : undefined;
    const isAway = type === 'away';
    const isNews =
      type === 'joined'
        ? !known && this.#peers.size < MAX_VIEW_PEERS
        : isAway !== (known?.away === true);
    const info = type === 'joined' ? change : known;
    if (!isNews || !info) return undefined;
    const { meta } = info;
    this.#peers.set(peer, {
      peer,
      ...(meta !== undefined && { meta }),
      ...(isAway && { away: true }),
    });
    return new PeerEvent(type, peer, meta);
  }

  /** Replaces the view; gives the events for what differs from the old one. */
  replace(peers: readonly PeerInfo[]): Event[] {
    const present = new Set(peers.map(({ peer }) => peer));
    const gone = [...this.#peers.keys()].filter((peer) => !present.has(peer));
    const left = gone.map((peer) => ({ type: 'left', peer, reason: 'timeout' }) as const);
    const joined = peers.map((info) => ({ ...info, type: 'joined' }) as const);
    const moved = peers.map(({ peer, away }) => ({ type: away ? 'away' : 'back', peer }) as const);
    return [...left, ...joined, ...moved].flatMap((change) => this.apply(change) ?? []);
  }
}
