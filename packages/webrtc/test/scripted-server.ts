import { onTestFinished, vi } from 'vitest';
import { Recorder } from '../../core/src/testing/contracts/recorder.ts';
import { FakeSocket } from '../../signaling/test/fake-socket.ts';
import { type WebRtcOptions, webrtc } from '../src/index.ts';

export const run = (ms = 0) => vi.advanceTimersByTimeAsync(ms);

/**
 * Starts `webrtc()` in virtual time. The test plays the server, and connections never get anywhere.
 */
export async function startScripted(options: Partial<WebRtcOptions> = {}) {
  vi.useFakeTimers();
  FakeSocket.made = [];
  /** The ICE servers of each connection, oldest first. */
  const lists: unknown[] = [];
  class RTCPeerConnection extends EventTarget {
    createDataChannel = () => ({});
    createOffer = () => new Promise(() => undefined);
    constructor({ iceServers }: RTCConfiguration) {
      super();
      lists.push(iceServers);
    }
  }
  const rtc = { RTCPeerConnection, RTCSessionDescription: Object, RTCIceCandidate: Object };
  const signaling = 'wss://signal.example/v1';
  const transport = webrtc({ secret: 'none', signaling, rtc, WebSocket: FakeSocket, ...options });
  const recorder = new Recorder();
  const { signal } = new AbortController();
  transport.start(recorder, { cluster: 'room', id: 'self', instance: 'self', signal });
  onTestFinished(async () => {
    // An open link lingers.
    await Promise.all([transport.close(), run(500)]);
    vi.useRealTimers();
  });
  await run();
  return {
    lists,
    transport,
    recorder,
    linkCount: () => recorder.links.length,
    /** The number of pending peers in each discovery report. */
    pending: () => recorder.of('discovery').map(({ pending }) => pending),
    faults: () => recorder.of('fault').map(({ code, message }) => `${code}: ${message}`),
    /** Announces a younger peer, to which the transport makes an offer. */
    async addPeer(id = 'peer') {
      const meta = JSON.stringify({ id, instance: id, startedAt: Date.now() + 1 });
      FakeSocket.last.receive({ type: 'joined', peer: id, meta, seq: 1 });
      await run();
    },
  };
}
