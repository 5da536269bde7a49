import type { RtcImplementation } from './options.ts';

interface Description {
  readonly type: string;
  readonly sdp: string;
}

type ConnectionClass = new () => {
  createOffer(options?: object): Promise<Description>;
  createAnswer(options?: object): Promise<Description>;
};

/**
 * Makes `createOffer()` and `createAnswer()` return plain objects, as they do in browsers.
 * simple-peer assigns to their `sdp`, which is read-only in node-datachannel.
 */
export function withPlainDescriptions(rtc: RtcImplementation): RtcImplementation {
  const copy = ({ type, sdp }: Description) => ({ type, sdp });
  class RTCPeerConnection extends (rtc.RTCPeerConnection as ConnectionClass) {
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
