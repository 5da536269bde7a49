import type { IceServer } from '@doyen/signaling';
import * as v from 'valibot';

declare function setImmediate(callback: () => void): unknown;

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

interface Connection extends EventTarget {
  get connectionState(): string;
  createOffer(options?: object): Promise<Description>;
  createAnswer(options?: object): Promise<Description>;
  setRemoteDescription(description: Description): Promise<void>;
  addIceCandidate(candidate: { readonly candidate: string }): Promise<void>;
  close(): void;
}

/** Recognizes node-datachannel by one of its extensions to the standard. */
export function isNodeDatachannel(rtc: RtcImplementation): boolean {
  return 'ext_maxMessageSize' in Object(rtc.RTCPeerConnection.prototype);
}

/** Makes node-datachannel behave like a browser. Other implementations are returned unchanged. */
export function withWorkarounds(rtc: RtcImplementation): RtcImplementation {
  if (!isNodeDatachannel(rtc)) return rtc;
  const Base = rtc.RTCPeerConnection as new (configuration: Configuration) => Connection;

  class RTCPeerConnection extends Base {
    #hasConnected = false;

    constructor(configuration: Configuration) {
      super({ ...configuration, iceServers: configuration.iceServers.flatMap(toParsable) });
      this.addEventListener('connectionstatechange', () => {
        this.#hasConnected ||= super.connectionState === 'connected';
      });
    }

    /**
     * A failed handshake is already `closed` when its event fires, which simple-peer would ignore.
     */
    override get connectionState() {
      const state = super.connectionState;
      return state === 'closed' && !this.#hasConnected ? 'failed' : state;
    }

    override createOffer(options?: object) {
      return super.createOffer(options).then(toWritable);
    }

    override createAnswer(options?: object) {
      return super.createAnswer(options).then(toWritable);
    }

    override setRemoteDescription({ type, sdp }: Description) {
      const lines = sdp.split('\n').filter((line) => !needsLookup(line));
      return super.setRemoteDescription({ type, sdp: lines.join('\n') });
    }

    override async addIceCandidate(candidate: { readonly candidate: string }) {
      if (!needsLookup(candidate.candidate)) await super.addIceCandidate(candidate);
    }

    override close() {
      // Its channels defer their close in the same way. One whose connection closes first may never
      // finish closing, and then keeps the process alive.
      setImmediate(() => super.close());
    }
  }

  const { RTCSessionDescription, RTCIceCandidate } = rtc;
  return { RTCPeerConnection, RTCSessionDescription, RTCIceCandidate };
}

/** simple-peer assigns to a description's `sdp`, which is read-only in node-datachannel. */
function toWritable({ type, sdp }: Description): Description {
  return { type, sdp };
}

/**
 * node-datachannel refuses the whole configuration over one `stuns:` or IPv6 address. It also puts
 * credentials into a URL without escaping them, which breaks the common username `expiry:user`.
 */
function toParsable({ urls, username = '', credential = '' }: IceServer): IceServer[] {
  return [urls]
    .flat()
    .filter((url) => !url.startsWith('stuns:') && !url.includes('['))
    .map((url) => ({
      urls: url,
      username: encodeURIComponent(username),
      credential: encodeURIComponent(credential),
    }));
}

/**
 * Whether a line is a candidate without a numeric address. node-datachannel starts a thread to
 * resolve each one, so a peer could start thousands. A browser that hides behind a `.local` name
 * still connects, because its own connectivity checks reveal its address.
 */
function needsLookup(line: string): boolean {
  if (!line.includes('candidate:')) return false;
  const address = /^(?:a=)?candidate:\S+ \d+ \S+ \d+ (\S+) /.exec(line)?.[1];
  return !v.is(ipAddress, address);
}

const ipAddress = v.pipe(v.string(), v.ip());
