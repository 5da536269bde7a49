import { onTestFinished, vi } from 'vitest';
import { FakeSocket } from '../../signaling/test/fake-socket.ts';
import type { Signal } from '../src/signal.ts';
import { SDP } from './fixtures.ts';
import { run, startScripted } from './scripted-server.ts';

/** Starts `webrtc()` in virtual time, with the longest backoff delays. The test plays its peer. */
export async function startAs(role: 'offerer' | 'answerer') {
  const random = vi.spyOn(Math, 'random').mockReturnValue(0.999);
  onTestFinished(() => random.mockRestore());
  Connection.made = [];
  const { faults, addPeer, linkCount, pending } = await startScripted({
    rtc,
    WebSocket: AnsweringSocket,
  });
  const startedAt = role === 'offerer' ? Date.now() + 1 : 0;
  const meta = JSON.stringify({ id: 'peer', instance: 'peer', startedAt });
  const iceServers = [{ urls: 'stun:stun.example' }];
  const admit = () => FakeSocket.last.admit({ iceServers, peers: [{ peer: 'peer', meta }] });
  admit();
  await run();
  return { faults, addPeer, admit, linkCount, pending };
}

/** The signals of one kind that the transport has sent on its current socket. */
export function sent(kind: Signal['kind']): Signal[] {
  return FakeSocket.last.sent
    .map((text) => JSON.parse(JSON.parse(text).data ?? '{}'))
    .filter((signal) => signal.kind === kind);
}

/** Delivers a signal from the peer. */
export async function deliver(kind: Signal['kind'], fields: object): Promise<void> {
  const signal = { v: 1, kind, from: 'peer', to: 'self', seq: 0, sdp: SDP, ...fields };
  FakeSocket.last.receive({ type: 'signal', from: 'peer', data: JSON.stringify(signal) });
  await run();
}

export const answer = () => deliver('answer', { attempt: sent('offer').at(-1)?.attempt });

/** An `RTCPeerConnection` that advances only when the test tells it to. */
export class Connection extends EventTarget {
  static made: Connection[] = [];
  iceConnectionState = 'new';
  isClosed = false;
  remoteDescription: object | undefined;
  oniceconnectionstatechange?: () => void;
  ondatachannel?: (event: object) => void;
  readonly #channel = { bufferedAmount: 0, send: vi.fn(), onmessage: vi.fn() };

  constructor() {
    super();
    Connection.made.push(this);
  }

  static get last(): Connection {
    return Connection.made.at(-1) as Connection;
  }

  createDataChannel = (): object => this.#channel;
  createOffer = async () => ({ type: 'offer', sdp: SDP });
  createAnswer = async () => ({ type: 'answer', sdp: SDP });
  setLocalDescription = async () => undefined;
  getStats = async () => new Map();

  async setRemoteDescription(description: object): Promise<void> {
    this.remoteDescription = description;
  }

  close(): void {
    this.isClosed = true;
  }

  setIceState(state: string): void {
    this.iceConnectionState = state;
    this.oniceconnectionstatechange?.();
  }

  /** Delivers a one-byte frame. The first one opens the link. */
  async receive(byte: number): Promise<void> {
    this.#channel.onmessage({ data: Uint8Array.of(byte).buffer });
    await run();
  }
}

const rtc = {
  RTCPeerConnection: Connection,
  RTCSessionDescription: Object,
  RTCIceCandidate: Object,
};

class AnsweringSocket extends FakeSocket {
  override send(text: string): void {
    super.send(text);
    if (JSON.parse(text).type === 'ping') setTimeout(() => this.receive({ type: 'pong' }));
  }
}
