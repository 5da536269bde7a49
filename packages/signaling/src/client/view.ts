import { type LeftReason, MAX_VIEW_PEERS, type PeerInfo } from '../protocol/protocol.ts';
import { LeftEvent, PeerEvent } from './events.ts';

/** A presence change, either sent by the server or derived from a full peer list. */
type Change =
  | (PeerInfo & { readonly type: 'joined' })
  | { readonly type: 'away' | 'back'; readonly peer: string }
  | { readonly type: 'left'; readonly peer: string; readonly reason: LeftReason };

/** The client's copy of the room's peer list. */
export class View {
  readonly #peers = new Map<string, PeerInfo>();

  get peers(): ReadonlyMap<string, PeerInfo> {
    return this.#peers;
  }

  /** Applies a change and returns the event to fire, or `undefined` if nothing changed. */
  apply(change: Change): Event | undefined {
    const { type, peer } = change;
    const known = this.#peers.get(peer);
    if (type === 'left') {
      return this.#peers.delete(peer) ? new LeftEvent(peer, change.reason) : undefined;
    }

    const isAway = type === 'away';
    const hasChanged =
      type === 'joined'
        ? !known && this.#peers.size < MAX_VIEW_PEERS
        : isAway !== (known?.away === true);
    const info = type === 'joined' ? change : known;
    if (!hasChanged || !info) return undefined;

    const { meta } = info;
    this.#peers.set(peer, {
      peer,
      ...(meta !== undefined && { meta }),
      ...(isAway && { away: true }),
    });
    return new PeerEvent(type, peer, meta);
  }

  /** Replaces the peer list and returns an event for each difference. */
  replace(peers: readonly PeerInfo[]): Event[] {
    const present = new Set(peers.map(({ peer }) => peer));
    const gone = [...this.#peers.keys()].filter((peer) => !present.has(peer));
    const left = gone.map((peer) => ({ type: 'left', peer, reason: 'timeout' }) as const);
    const joined = peers.map((info) => ({ ...info, type: 'joined' }) as const);
    const moved = peers.map(({ peer, away }) => ({ type: away ? 'away' : 'back', peer }) as const);
    return [...left, ...joined, ...moved].flatMap((change) => this.apply(change) ?? []);
  }
}
