import type { Lane, Transport } from '@doyen/core';
import type { WebSocketConstructor } from '@doyen/signaling';
import {
  createSignalingServer,
  type SignalingServer,
  type SignalingServerOptions,
} from '@doyen/signaling/node';
import * as datachannel from 'node-datachannel/polyfill';
import { vi } from 'vitest';
import { WebSocket } from 'ws';
import { Recorder } from '../../../core/src/testing/contracts/recorder.ts';
import { type WebRtcOptions, webrtc } from '../../src/index.ts';

/**
 * node-datachannel starts ICE before it has stored the answer's fingerprint. On loopback, a whole
 * DTLS handshake fits into that gap when the machine is busy, and fails. Doyen retries (W7), but
 * tests that count connections or faults would see that. So only the offerer starts ICE here, once
 * it has applied the answer.
 */
class LoopbackConnection extends datachannel.RTCPeerConnection {
  #isOfferer = false;

  override async setRemoteDescription({ type, sdp = '' }: RTCSessionDescriptionInit) {
    const candidates = /^a=(candidate:.*|end-of-candidates)\r\n/gm;
    this.#isOfferer = type === 'answer';
    await super.setRemoteDescription({ type, sdp: sdp.replace(candidates, '') });
    for (const [candidate] of sdp.matchAll(/candidate:.*/g))
      await this.addIceCandidate({ candidate, sdpMid: '0' });
  }

  override async addIceCandidate(candidate: RTCIceCandidateInit) {
    if (this.#isOfferer) await super.addIceCandidate(candidate);
  }
}

export const loopbackRtc = { ...datachannel, RTCPeerConnection: LoopbackConnection };

/** A signaling server and its transports. */
export class Room {
  readonly cluster = 'room';
  #server: SignalingServer;
  readonly #port: number;
  readonly #ends: End[] = [];

  constructor(server: SignalingServer, port: number) {
    this.#server = server;
    this.#port = port;
  }

  get url(): string {
    return `ws://127.0.0.1:${this.#port}/v1`;
  }

  transport(_id: string, options: Partial<WebRtcOptions> = {}): Transport {
    return webrtc({ secret: 'none', signaling: this.url, rtc: loopbackRtc, WebSocket, ...options });
  }

  /** Starts a transport. By default all start at the same time, so the greater instance offers. */
  start(id: string, { instance = id, startedAt = 0, ...options }: StartOptions = {}): End {
    const end = new End(this.transport(id, options), instance);
    const { signal } = new AbortController();
    const clock = vi.spyOn(Date, 'now').mockReturnValue(startedAt);
    try {
      end.transport.start(end.recorder, { cluster: this.cluster, id, instance, signal });
    } finally {
      clock.mockRestore();
    }
    this.#ends.push(end);
    return end;
  }

  /** Two linked ends; `b` is the one that offered. */
  async pair(a: StartOptions = {}, b: StartOptions = {}): Promise<readonly [End, End]> {
    const ends = [this.start('a', a), this.start('b', b)] as const;
    await Promise.all(ends.map((end) => end.untilLinks(1)));
    return ends;
  }

  get server(): SignalingServer {
    return this.#server;
  }

  /** Stops the server, dropping all sockets and state. */
  async stopServer(): Promise<void> {
    await this.#server.close({ spreadMs: 0 });
  }

  /** Starts a new server at the same address. */
  async startServer(options?: SignalingServerOptions): Promise<void> {
    this.#server = createSignalingServer(options);
    await this.#server.listen({ port: this.#port });
  }

  async close(): Promise<void> {
    await Promise.all(this.#ends.map(({ transport }) => transport.close()));
    await this.stopServer();
  }
}

type StartOptions = Partial<WebRtcOptions> & {
  readonly instance?: string;
  readonly startedAt?: number;
};

export async function openRoom(): Promise<Room> {
  const server = createSignalingServer();
  const { port } = await server.listen();
  return new Room(server, port);
}

/** A transport and its recorded events. */
export class End {
  readonly recorder = new Recorder();
  readonly transport: Transport;
  readonly instance: string;

  constructor(transport: Transport, instance: string) {
    this.transport = transport;
    this.instance = instance;
  }

  get links(): readonly string[] {
    return this.recorder.links;
  }

  /** Key of the only link. */
  get key(): string {
    const [key, second] = this.links;
    if (key === undefined || second !== undefined) throw new Error(`links: ${this.links.join()}`);
    return key;
  }

  get faults(): readonly string[] {
    return this.recorder.of('fault').map(({ code }) => code);
  }

  send(bytes: Uint8Array, lane: Lane = 'control') {
    return this.transport.send(this.key, bytes, lane);
  }

  untilLinks(count: number): Promise<void> {
    return this.until(`${count} links`, () => this.links.length === count);
  }

  until(what: string, met: () => boolean, withinMs = 10_000): Promise<void> {
    return this.recorder.until(`${this.instance}: ${what}`, met, withinMs);
  }

  /** Resolves when a message that equals `bytes` has come in. */
  untilMessage(bytes: Uint8Array): Promise<void> {
    return this.until(`a message of ${bytes.length} bytes`, () =>
      this.recorder.of('message').some((report) => Buffer.compare(report.bytes, bytes) === 0),
    );
  }
}

let exchanges = 0;

/** Proves that the only link of each end carries both lanes both ways. */
export async function exchange(one: End, two: End): Promise<void> {
  for (const lane of ['control', 'data'] as const) {
    for (const [from, to] of [
      [one, two],
      [two, one],
    ] as const) {
      exchanges += 1;
      const bytes = new TextEncoder().encode(`exchange ${exchanges}`);
      from.send(bytes, lane);
      await to.untilMessage(bytes);
    }
  }
}

interface WatchedRtc {
  readonly connections: readonly LoopbackConnection[];
  readonly rtc: typeof loopbackRtc;
}

/** A WebRTC implementation that records its connections. */
export function watchedRtc(): WatchedRtc {
  const connections: LoopbackConnection[] = [];
  class Watched extends LoopbackConnection {
    constructor(configuration?: RTCConfiguration) {
      super(configuration);
      connections.push(this);
    }
  }
  return { connections, rtc: { ...datachannel, RTCPeerConnection: Watched } };
}

/** Also lets tests set the ICE state, because real networks take seconds to fail. */
export function scriptedRtc(): WatchedRtc & { setIceState(state: RTCIceConnectionState): void } {
  const { connections, rtc } = watchedRtc();
  let iceState: RTCIceConnectionState | undefined;
  class RTCPeerConnection extends rtc.RTCPeerConnection {
    override get iceConnectionState() {
      return iceState ?? super.iceConnectionState;
    }
  }
  const setIceState = (state: RTCIceConnectionState) => {
    iceState = state;
  };
  return { connections, rtc: { ...rtc, RTCPeerConnection }, setIceState };
}

interface WatchedSockets {
  readonly WebSocket: WebSocketConstructor;
  readonly sockets: readonly WebSocket[];
  readonly signals: readonly string[];
  resend(): void;
}

/** WebSockets that record outgoing signals and can replay them. */
export function watchedSockets(): WatchedSockets {
  const sockets: WebSocket[] = [];
  const signals: string[] = [];
  class Watched extends WebSocket {
    constructor(url: string, protocol?: string) {
      super(url, protocol);
      sockets.push(this);
    }

    override send(data: string): void {
      if (data.includes('"type":"signal"')) signals.push(data);
      super.send(data);
    }
  }
  const resend = () => {
    for (const signal of [...signals]) sockets.at(-1)?.send(signal);
  };
  return { WebSocket: Watched, sockets, signals, resend };
}
