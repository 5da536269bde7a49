import { once } from 'node:events';
import { join } from '@doyen/core';
import { roomIdOf } from '@doyen/signaling';
import { connectSignaling } from '@doyen/signaling/internal';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { WebSocket } from 'ws';
import { createSecret } from '../../src/index.ts';
import { exchange, openRoom, type Room, scriptedRtc, watchedRtc, watchedSockets } from './room.ts';

describe('links', () => {
  let room: Room;

  beforeEach(async () => {
    room = await openRoom();
  });

  afterEach(() => {
    vi.useRealTimers();
    return room.close();
  });

  it('W2: two simultaneous joins create exactly one link, with one connection per end', async () => {
    for (let round = 0; round < 10; round += 1) {
      const [rtcA, rtcB] = [watchedRtc(), watchedRtc()];
      const [one, two] = [`a${round}`, `b${round}`];
      const a = room.start(one, { rtc: rtcA.rtc });
      const b = room.start(two, { rtc: rtcB.rtc });
      await Promise.all([a.untilLinks(1), b.untilLinks(1)]);
      await exchange(a, b);
      expect([rtcA.connections.length, rtcB.connections.length]).toEqual([1, 1]);
      await Promise.all([a.transport.close(), b.transport.close()]);
    }
  });

  it('W2: five simultaneous joins form a full mesh of ten links', async () => {
    const ends = ['a', 'b', 'c', 'd', 'e'].map((id) => room.start(id));
    await Promise.all(ends.map((end) => end.untilLinks(4)));
    expect(ends.map(({ recorder }) => recorder.of('linkUp').length)).toEqual([4, 4, 4, 4, 4]);
    for (const [index, end] of ends.entries()) {
      const ids = end.recorder.of('linkUp').map(({ id }) => id);
      expect(ids.sort()).toEqual(['a', 'b', 'c', 'd', 'e'].toSpliced(index, 1));
    }
  });

  it.each([
    ['the older end of an open room', { a: 1, b: 2 }, {}, 'a'],
    ['the newer end of a private room', { a: 2, b: 1 }, { secret: createSecret() }, 'a'],
    ['the greater instance in a tie', { a: 1, b: 1 }, {}, 'b'],
  ] as const)('W2: %s offers, regardless of join order', async (_, times, options, offerer) => {
    for (const order of [
      ['a', 'b'],
      ['b', 'a'],
    ] as const) {
      const offers: string[] = [];
      const start = (id: 'a' | 'b') => {
        const { rtc } = watchedRtc();
        class RTCPeerConnection extends rtc.RTCPeerConnection {
          override createDataChannel(label: string, init?: RTCDataChannelInit) {
            offers.push(id);
            return super.createDataChannel(label, init);
          }
        }
        return room.start(id, {
          ...options,
          startedAt: times[id],
          rtc: { ...rtc, RTCPeerConnection },
        });
      };
      const one = start(order[0]);
      await one.until('discovery', () => one.recorder.of('discovery').length > 0);
      const two = start(order[1]);
      await Promise.all([one.untilLinks(1), two.untilLinks(1)]);
      expect(offers).toEqual([offerer]);
      await Promise.all([one.transport.close(), two.transport.close()]);
    }
  });

  it('W1: batches candidates into a few signals', async () => {
    const [ofA, ofB] = [watchedSockets(), watchedSockets()];
    await room.pair({ WebSocket: ofA.WebSocket }, { WebSocket: ofB.WebSocket });
    // The description, the first candidates, and up to two batches.
    expect(ofA.signals.length).toBeLessThanOrEqual(4);
    expect(ofB.signals.length).toBeLessThanOrEqual(4);
  });

  it('W3: a message of 5 MB arrives, and heartbeats overtake it', async () => {
    const [a, b] = await room.pair();
    const big = new Uint8Array(5_000_000).map((_, index) => index % 253);
    expect(a.send(big, 'data')).toBe('queued');
    const beat = Uint8Array.of(1, 2, 3);
    expect(a.send(beat, 'control')).not.toBe('dropped');
    await b.untilMessage(big);
    const lengths = b.recorder.of('message').map(({ bytes }) => bytes.length);
    expect(lengths).toEqual([3, 5_000_000]);
  });

  it('W3: rejects messages under backpressure and delivers accepted ones in order', async () => {
    const [a, b] = await room.pair();
    let accepted = 0;
    for (let index = 0; index < 40; index += 1) {
      const part = new Uint8Array(1_000_000);
      part[0] = accepted;
      if (a.send(part, 'data') !== 'dropped') accepted += 1;
    }
    expect(accepted).toBeGreaterThanOrEqual(16);
    expect(accepted).toBeLessThan(40);
    await b.until('all accepted', () => b.recorder.of('message').length === accepted);
    const order = b.recorder.of('message').map(({ bytes }) => bytes[0]);
    expect(order).toEqual(Array.from({ length: accepted }, (_, index) => index));
  });

  it('W3: a peer that sends garbage over its link loses the link, and nothing is thrown', async () => {
    const { rtc, connections } = watchedRtc();
    const channels: RTCDataChannel[] = [];
    const make = rtc.RTCPeerConnection.prototype.createDataChannel;
    rtc.RTCPeerConnection.prototype.createDataChannel = function (...parameters) {
      const channel = make.apply(this, parameters);
      channels.push(channel);
      return channel;
    };
    const [a] = await room.pair({}, { rtc });
    expect(connections.length).toBe(1);
    channels[0]?.send(Uint8Array.of(0xff, 1, 2, 3));
    await a.until('the link down', () => a.recorder.of('linkDown').length === 1);
    expect(a.recorder.of('linkDown')[0]?.why).toBe('failed');
  });

  it('W3d: a peer that opens a second data channel loses the link', async () => {
    const { rtc, connections } = watchedRtc();
    const [a] = await room.pair({}, { rtc });
    connections[0]?.createDataChannel('second');
    await a.until('the link down', () => a.recorder.of('linkDown').length === 1);
    expect(a.recorder.of('linkDown')[0]?.why).toBe('failed');
  });

  it('W4: the last control message before a close arrives, even behind data', async () => {
    const [a, b] = await room.pair();
    a.send(new Uint8Array(500_000), 'data');
    const goodbye = Uint8Array.of(9);
    a.send(goodbye);
    void a.transport.close();
    await b.untilMessage(goodbye);
    await b.until('the link down', () => b.recorder.of('linkDown').length === 1);
    expect(b.recorder.of('linkDown')[0]?.why).toBe('closed');
  });

  it('W4d: close() returns once the peer has the last message, without any timer', async () => {
    const [a, b] = await room.pair();
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldClearNativeTimers: true });
    a.send(Uint8Array.of(9));
    await a.transport.close();
    expect(b.recorder.of('message')).toHaveLength(1);
  });

  it('W4d: two ends that close together do not wait for each other', async () => {
    const ends = await room.pair();
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldClearNativeTimers: true });
    await Promise.all(ends.map(({ transport }) => transport.close()));
  });

  it('W4: an ICE disconnect emits one hint and keeps the link', async () => {
    const { rtc, connections, setIceState } = scriptedRtc();
    const [a, b] = await room.pair({ rtc });
    for (const state of ['disconnected', 'disconnected', 'connected'] as const) {
      setIceState(state);
      connections[0]?.dispatchEvent(new Event('iceconnectionstatechange'));
    }
    expect(a.recorder.of('hint')).toEqual([{ type: 'hint', peer: a.key, kind: 'unreachable' }]);
    await exchange(a, b);
  });

  it('W5: replaces a half-open link under a new key', async () => {
    const { rtc, connections } = watchedRtc();
    const [a, b] = await room.pair({ rtc });
    const [oldA, oldB] = [a.key, b.key];
    connections[0]?.close();
    await b.until('another link', () => b.links.length === 1 && b.key !== oldB);
    await a.until('another link', () => a.links.length === 1 && a.key !== oldA);
    await exchange(a, b);
  });

  it('W5: resends a lost offer when the peer calls', async () => {
    let lost = 0;
    class Lossy extends WebSocket {
      override send(data: string): void {
        if (lost === 0 && data.includes('offer')) lost += 1;
        else super.send(data);
      }
    }
    const a = room.start('a');
    room.start('b', { WebSocket: Lossy });
    await a.until('a link', () => a.links.length === 1, 6_000);
    expect(lost).toBe(1);
  });

  it('W5: a call whose number equals that of the resulting offer still leads to a link', async () => {
    let hasCalled = false;
    class Colliding extends WebSocket {
      override send(data: string): void {
        if (data.includes('\\"call\\"')) {
          hasCalled = true;
          // Both ends share a counter in this process, so the offer gets the next number.
          super.send(data.replace(/(?<=attempt\\":)\d+/, (number) => `${Number(number) + 1}`));
        } else if (hasCalled || !data.includes('offer')) super.send(data);
      }
    }
    await room.pair({ WebSocket: Colliding }, { WebSocket: Colliding });
    expect(hasCalled).toBe(true);
  });

  it('W5: links survive a server outage, and new peers can join after a restart', async () => {
    const [a, b] = await room.pair();
    await room.stopServer();
    await a.until('the fault', () => a.faults.includes('signaling-unreachable'));
    await exchange(a, b);
    await room.startServer();
    const c = room.start('c');
    await Promise.all([a, b, c].map((end) => end.untilLinks(2)));
    expect([a, b].flatMap(({ recorder }) => recorder.of('linkDown'))).toEqual([]);
    expect(a.faults).toEqual(['signaling-unreachable']);
  });

  it('W11: a peer is still reported away after a restart has changed its id', async () => {
    const [a, b] = await room.pair();
    const hints = () => b.recorder.of('hint').map(({ kind }) => kind);
    await room.stopServer();
    await room.startServer();
    await b.until('the new id', () => hints().at(-1) === 'present');
    await a.transport.close();
    await b.until('away', () => hints().at(-1) === 'away');
  });

  it('W5: reports an unreachable server once and keeps retrying until it finds its peers', async () => {
    await room.stopServer();
    const a = room.start('a');
    const b = room.start('b');
    await a.until('the fault', () => a.faults.length > 0);
    expect(a.recorder.of('discovery')).toEqual([]);
    await room.startServer();
    await Promise.all([a.untilLinks(1), b.untilLinks(1)]);
    expect(a.faults).toEqual(['signaling-unreachable']);
  });

  it('W5: reports a token() failure and retries', async () => {
    await room.stopServer();
    await room.startServer({ authorize: () => true });
    let asked = 0;
    const token = () => {
      asked += 1;
      if (asked === 1) throw new Error('signed out');
      return 'token';
    };
    const [a, b] = await room.pair({ token }, { token: () => 'token' });
    expect(a.faults).toEqual(['signaling-refused']);
    const { message } =
      a.recorder.of('fault').find(({ code }) => code === 'signaling-refused') ?? {};
    expect(message).toContain('signed out');
    await exchange(a, b);
  });

  it('W5: reports a disallowed origin', async () => {
    class Foreign extends WebSocket {
      constructor(url: string, protocol?: string) {
        super(url, protocol, { origin: 'https://elsewhere.example' });
      }
    }
    const a = room.start('a', { WebSocket: Foreign });
    await a.until('the fault', () => a.faults.includes('signaling-refused'));
    const [fault] = a.recorder.of('fault');
    expect(fault?.message).toContain('code 1008 (origin not allowed); retrying');
  });

  it('W5: a node that the server has refused joins once its token is accepted', async () => {
    await room.stopServer();
    await room.startServer({ authorize: ({ token }) => token === 'valid' });
    let token = 'expired';
    const a = room.start('a', { token: () => token });
    room.start('b', { token: () => 'valid' });
    await a.until('the fault', () => a.faults.includes('signaling-refused'));
    token = 'valid';
    await a.untilLinks(1);
    expect(a.faults).toEqual(['signaling-refused']);
  });

  it('S28: a node that the application has removed does not come back', async () => {
    const a = room.start('a');
    await a.until('discovery', () => a.recorder.of('discovery').length > 0);
    const random = vi.spyOn(Math, 'random').mockReturnValue(0);
    onTestFinished(() => random.mockRestore());
    await room.server.remove({ roomId: roomIdOf(room.cluster) });
    await a.until('the fault', () => a.faults.includes('signaling-refused'));
    // With no backoff, a retry would have arrived before these two have linked.
    const [b, c] = [room.start('b'), room.start('c')];
    await Promise.all([b.untilLinks(1), c.untilLinks(1)]);
    expect(room.server.metrics().members).toBe(2);
  });

  it('W5: suggests /v1 when the URL lacks it', async () => {
    const a = room.start('a', { signaling: room.url.replace('/v1', '') });
    await a.until('the fault', () => a.faults.includes('signaling-unreachable'));
    expect(a.recorder.of('fault')[0]?.message).toContain('Is /v1 missing from the path?');
  });

  it('W5: a peer that loses the server is reported away but keeps its links', async () => {
    const sockets = watchedSockets();
    const [a, b] = await room.pair({ WebSocket: sockets.WebSocket });
    sockets.sockets[0]?.terminate();
    await b.until('away', () => b.recorder.of('hint').some(({ kind }) => kind === 'away'));
    await b.until('present', () => b.recorder.of('hint').some(({ kind }) => kind === 'present'));
    await exchange(a, b);
    expect(b.recorder.of('linkUp').length).toBe(1);
  });

  it('W5: stops connecting at maxLinks, reports it once, and resumes when a link ends', async () => {
    const a = room.start('a', { maxLinks: 1 });
    const b = room.start('b');
    await a.untilLinks(1);
    const c = room.start('c');
    await a.until('the fault', () => a.faults.includes('links-exhausted'));
    await Promise.all([b.untilLinks(2), c.untilLinks(1)]);
    expect(a.links.length).toBe(1);
    expect(a.faults).toEqual(['links-exhausted']);
    const { key } = a;
    await b.transport.close();
    await a.until('a link to c', () => a.links.some((link) => link !== key));
  });

  it('W5: retries a connection that the platform refused', async () => {
    const { rtc } = watchedRtc();
    let refused = 0;
    class Scarce extends rtc.RTCPeerConnection {
      constructor(configuration?: RTCConfiguration) {
        if (refused < 2) {
          refused += 1;
          throw new Error('no more connections');
        }
        super(configuration);
      }
    }
    const [a, b] = await room.pair({}, { rtc: { ...rtc, RTCPeerConnection: Scarce } });
    expect(refused).toBe(2);
    await exchange(a, b);
  });

  it('W5: an iceServers() failure does not prevent local links', async () => {
    const iceServers = () => Promise.reject(new Error('no credentials'));
    const [a, b] = await room.pair({ iceServers });
    expect(a.faults).toEqual(['ice-servers-failed']);
    await exchange(a, b);
  });

  it('W12: a failing WebRTC implementation is reported as the cause, without blaming TURN', async () => {
    const { rtc } = watchedRtc();
    const error = new Error('unsupported description');
    rtc.RTCPeerConnection.prototype.setLocalDescription = () => Promise.reject(error);
    // The newer end, so the node offers.
    room.start('a', { startedAt: Number.MAX_SAFE_INTEGER });
    const node = await join({ cluster: room.cluster, transport: room.transport('b', { rtc }) });
    const [fault] = await once(node as EventTarget, 'fault');
    await node.leave();
    expect(fault.code).toBe('peer-unreachable');
    expect(fault.cause).toBe(error);
    expect(fault.message).toContain('unsupported description');
    expect(fault.message).not.toContain('TURN');
  });

  it('W12: reports a peer that should offer and never does', async () => {
    const meta = JSON.stringify({ id: 'frozen', instance: 'z', startedAt: 0 });
    const frozen = connectSignaling({
      url: room.url,
      room: roomIdOf(room.cluster),
      meta,
      WebSocket,
    });
    onTestFinished(() => frozen.close());
    const { recorder } = room.start('a');
    await expect.poll(() => recorder.of('fault'), { timeout: 20_000 }).toHaveLength(1);
    expect(recorder.of('fault')[0]).toMatchObject({
      code: 'peer-unreachable',
      message: expect.stringContaining('did not answer'),
    });
  });

  it.each([
    ['using', [], 'no STUN or TURN server is configured'],
    ['checking', [{ urls: 'turn:127.0.0.1:9', username: 'a', credential: 'b' }], "TURN server's"],
  ])('W12: an ICE failure suggests %s a TURN server', async (_, iceServers, advice) => {
    const { rtc, setIceState } = scriptedRtc();
    setIceState('failed');
    room.start('a');
    const b = room.start('b', { rtc, iceServers });
    await b.until('the fault', () => b.faults.includes('peer-unreachable'));
    expect(b.recorder.of('fault')[0]?.message).toContain(advice);
  });

  it('W5: reports an unreachable peer once until it connects', async () => {
    const { rtc } = watchedRtc();
    let isBlocked = true;
    class Blocked extends rtc.RTCPeerConnection {
      constructor(configuration?: RTCConfiguration) {
        if (isBlocked) throw new Error('no way out');
        super(configuration);
      }
    }
    const blocked = { rtc: { ...rtc, RTCPeerConnection: Blocked } };
    const [a, b] = [room.start('a', blocked), room.start('b', blocked)];
    const hasFault = ({ faults }: typeof a) => faults.includes('peer-unreachable');
    // The offerer fails immediately, while the answerer has to time out.
    await Promise.race([a, b].map((end) => end.until('the fault', () => hasFault(end))));
    isBlocked = false;
    await Promise.all([a.untilLinks(1), b.untilLinks(1)]);
    expect([...a.faults, ...b.faults]).toEqual(['peer-unreachable']);
  });
});
