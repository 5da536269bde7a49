import type { IceServer } from '@doyen/signaling';

/** A WebRTC implementation, for platforms that lack one. */
export interface RtcImplementation {
  readonly RTCPeerConnection: new (...parameters: never[]) => object;
  readonly RTCSessionDescription: new (...parameters: never[]) => object;
  readonly RTCIceCandidate: new (...parameters: never[]) => object;
}

interface Description {
  readonly type: string;
  readonly sdp: string;
}

interface Configuration {
  readonly iceServers: readonly IceServer[];
}

type ConnectionClass = new (
  configuration: Configuration,
) => {
  createOffer(options?: object): Promise<Description>;
  createAnswer(options?: object): Promise<Description>;
};

/** Recognizes node-datachannel by one of its extensions to the standard. */
export function isNodeDatachannel(rtc: RtcImplementation): boolean {
  return 'ext_maxMessageSize' in rtc.RTCPeerConnection.prototype;
}

/** Corrects the ways in which node-datachannel differs from browsers. */
export function withWorkarounds(rtc: RtcImplementation): RtcImplementation {
  // simple-peer assigns to a description's `sdp`, which is read-only in node-datachannel.
  const copy = ({ type, sdp }: Description) => ({ type, sdp });
  class RTCPeerConnection extends (rtc.RTCPeerConnection as ConnectionClass) {
    constructor({ iceServers, ...rest }: Configuration) {
      super({ ...rest, iceServers: isNodeDatachannel(rtc) ? iceServers.map(encode) : iceServers });
    }

    override createOffer(options?: object) {
      return super.createOffer(options).then(copy);
    }

    override createAnswer(options?: object) {
      return super.createAnswer(options).then(copy);
    }
  }
  const { RTCSessionDescription, RTCIceCandidate } = rtc;
  return { RTCPeerConnection, RTCSessionDescription, RTCIceCandidate };
}

/**
 * node-datachannel puts credentials into a URL without escaping them, so a TURN server would reject
 * the common username `expiry:user`.
 */
function encode({ urls, username = '', credential = '' }: IceServer): IceServer {
  return {
    urls,
    username: encodeURIComponent(username),
    credential: encodeURIComponent(credential),
  };
}
