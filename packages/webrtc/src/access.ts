import type { SignalingClient } from '@doyen/signaling';

/** What a node does when the application's server withdraws access. */
export interface AccessListener {
  onRemoved(): void;
  onPeerRemoved(route: string): void;
  /** This node was a member, and is denied even with a fresh token. It keeps retrying. */
  onDenied(): void;
}

/** Tells the server's decisions from its outages, which must break no link (W19). */
export function watchAccess(client: SignalingClient, listener: AccessListener): void {
  // A node that has never been admitted has nothing to give up.
  let denialsLeft = Infinity;
  client.addEventListener('statechange', () => {
    const { state, reason } = client;
    if (state === 'ready') denialsLeft = DENIALS;
    if (state !== 'failed') return;
    if (reason === 'removed') listener.onRemoved();
    else if (reason === 'unauthorized' && --denialsLeft === 0) listener.onDenied();
  });
  client.addEventListener('left', ({ peer, reason }) => {
    if (reason === 'removed') listener.onPeerRemoved(peer);
  });
}

/** A phone that wakes often presents a stale token once, before its application has refreshed it. */
const DENIALS = 2;
