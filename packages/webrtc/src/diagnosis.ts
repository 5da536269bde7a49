import type { IceServer } from '@doyen/signaling';
import { hasTurnServer } from './options.ts';

/** What one connection has learned about the network. */
export interface IceReport {
  servers: readonly IceServer[];
  /** The types of the local candidates: `srflx` comes from a STUN server, and `relay` from TURN. */
  readonly candidateTypes: Set<string>;
  /** Only browsers with the `icecandidateerror` event report this. */
  isTurnRejected: boolean;
}

/** Explains why ICE has found no path, and what to do. Never quotes a server's credentials. */
export function diagnose({ servers, candidateTypes, isTurnRejected }: IceReport): string {
  if (candidateTypes.has('relay')) {
    return "the TURN server accepted this node, but relays nothing. Check its external address and its relay ports, and the peer's faults";
  }
  if (isTurnRejected) return TURN_REJECTED;
  if (hasTurnServer(servers)) {
    return "the TURN server provided no relay. Check the TURN server's address, credentials and open ports";
  }

  if (servers.length === 0) {
    return 'no STUN or TURN server is configured, so peers must be on one network, and browsers also need it to allow multicast (mDNS). See iceServers';
  }
  if (!candidateTypes.has('srflx')) {
    return `the STUN server did not answer, so this network may block UDP. ${ADD_TURN}`;
  }
  return `there is no direct route between the two networks. ${ADD_TURN}`;
}

/** Whether the selected candidate pair goes through a TURN server, at either end. */
export function isRelayed(stats: RTCStatsReport): boolean {
  const all = [...stats.values()];
  const selectedId = all.find(({ type }) => type === 'transport')?.selectedCandidatePairId;
  // Firefox marks the pair itself.
  const pair = all.find(({ id, selected }) => id === selectedId || selected);
  const ends = [pair?.localCandidateId, pair?.remoteCandidateId].map((id) => stats.get(id));
  return ends.some((end) => end?.candidateType === 'relay' || end?.relayProtocol);
}

export const TURN_REJECTED =
  'the TURN server rejected the credentials (401). Check that it has the same secret as their issuer, and that they have not expired';
const ADD_TURN = 'That needs a TURN server: start the signaling server with --turn';
