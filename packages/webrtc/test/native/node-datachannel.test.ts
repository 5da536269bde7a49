import * as datachannel from 'node-datachannel/polyfill';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { createSecret, webrtc } from '../../src/index.ts';
import { withWorkarounds } from '../../src/rtc.ts';
import { exchange, openRoom, type Room } from './room.ts';

describe('node-datachannel as rtc', () => {
  const rtc = datachannel;
  const secret = createSecret();
  let room: Room;

  beforeEach(async () => {
    room = await openRoom();
  });

  afterEach(() => room.close());

  it('W7: connects to itself in a private room', async () => {
    const [a, b] = await room.pair({ rtc, secret }, { rtc, secret });
    await exchange(a, b);
    const large = new Uint8Array(1_000_000).map((_, index) => index % 253);
    a.send(large, 'data');
    await b.untilMessage(large);
  });

  function installGlobally(): void {
    for (const name of ['RTCPeerConnection', 'RTCSessionDescription', 'RTCIceCandidate'] as const)
      vi.stubGlobal(name, rtc[name]);
    onTestFinished(() => void vi.unstubAllGlobals());
  }

  it('W7: connects if it is installed as a global', async () => {
    installGlobally();
    const platform = { rtc: undefined as never };
    await exchange(...(await room.pair(platform, platform)));
  });

  it('W13: rejects the relay policy, which would reveal the address, even as a global', () => {
    const options = { signaling: room.url, iceTransportPolicy: 'relay' } as const;
    expect(() => webrtc({ secret: 'none', ...options, rtc })).toThrow(RangeError);
    expect(() => webrtc({ secret: 'none', ...options, rtc })).toThrow(
      'still contacts peers directly',
    );
    installGlobally();
    expect(() => webrtc({ secret: 'none', ...options })).toThrow(RangeError);
  });

  it('W7: retries a failed DTLS handshake without waiting for the 10 s timeout', async () => {
    const wrong = `sha-256 ${Array(32).fill('00').join(':')}`;
    let answers = 0;
    class RTCPeerConnection extends rtc.RTCPeerConnection {
      override setRemoteDescription({ type, sdp = '' }: RTCSessionDescriptionInit) {
        answers += 1;
        const given = answers === 1 ? sdp.replace(/sha-256 \S+/, wrong) : sdp;
        return super.setRemoteDescription({ type, sdp: given });
      }
    }
    // The pair's own deadline is 10 s.
    await exchange(...(await room.pair({ rtc }, { rtc: { ...rtc, RTCPeerConnection } })));
    expect(answers).toBeGreaterThan(1);
  });

  it('W7b: connects despite ICE server addresses that only browsers can parse', async () => {
    const iceServers = [
      { urls: 'stun:[::1]:9' },
      { urls: ['stuns:127.0.0.1:9', 'stun:127.0.0.1:9'] },
    ];
    await exchange(...(await room.pair({ rtc, iceServers }, { rtc, iceServers })));
  });
});

describe('the workarounds for node-datachannel', () => {
  const { prototype } = datachannel.RTCPeerConnection;
  const Connection = withWorkarounds(datachannel).RTCPeerConnection as typeof RTCPeerConnection;
  const candidateAt = (address: string) => `candidate:1 1 udp 1 ${address} 9 typ host`;
  let connection: RTCPeerConnection;

  beforeEach(() => {
    connection = new Connection({ iceServers: [] });
  });

  afterEach(() => {
    vi.restoreAllMocks();
    connection.close();
  });

  it('W7d: passes on only the candidates that need no DNS lookup', async () => {
    const add = vi.spyOn(prototype, 'addIceCandidate').mockResolvedValue();
    const set = vi.spyOn(prototype, 'setRemoteDescription').mockResolvedValue();
    const numeric = ['192.0.2.1', '2001:db8::1'].map(candidateAt);
    const named = [
      ...['slow.example', 'a.local', '1.2.3.4.5'].map(candidateAt),
      'candidate: 1 1 udp 192.0.2.1 slow.example 9 typ host',
    ];
    const toSdp = (lines: string[]) => `v=0\r\n${lines.map((line) => `a=${line}\r\n`).join('')}`;

    await connection.setRemoteDescription({ type: 'offer', sdp: toSdp([...named, ...numeric]) });
    for (const candidate of [...named, ...numeric]) await connection.addIceCandidate({ candidate });
    expect(set.mock.calls).toEqual([[{ type: 'offer', sdp: toSdp(numeric) }]]);
    expect(add.mock.calls).toEqual(numeric.map((candidate) => [{ candidate }]));
  });

  it('W7: closes a channel before its connection, or it could keep the process alive', async () => {
    const close = vi.spyOn(prototype, 'close');
    const channel = connection.createDataChannel('only');
    const isClosed = new Promise((resolve) => channel.addEventListener('close', resolve));
    channel.close();
    connection.close();
    expect(close.mock.contexts).not.toContain(connection);
    await isClosed;
    expect(close.mock.contexts).toContain(connection);
  });
});
