import { connectSignaling, type SignalingClient } from '@doyen/signaling/internal';
import { createSecret } from '@doyen/webrtc';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { WebSocket } from 'ws';
import { SharedSecret } from '../../../core/src/transport/proof.ts';
import SimplePeer from '../../simple-peer/index.js';
import { Binding } from '../../src/binding.ts';
import { Link, type LinkSignal } from '../../src/link.ts';
import { PrivateRoom } from '../../src/private-room.ts';
import { withWorkarounds } from '../../src/rtc.ts';
import { encodeSignal } from '../../src/signal.ts';
import { exchange, loopbackRtc, openRoom, type Room, watchedRtc, watchedSockets } from './room.ts';
import { type PassingSignal, TamperingServer } from './tampering-server.ts';

const secret = createSecret();

describe('a room with a secret', () => {
  let room: Room;
  let server: TamperingServer;
  const strangers: SignalingClient[] = [];

  beforeEach(async () => {
    room = await openRoom();
    server = await TamperingServer.start(room.url);
  });

  afterEach(async () => {
    for (const stranger of strangers.splice(0)) stranger.close();
    server.close();
    await room.close();
  });

  /** Joins the private room as an attacker who knows only its id. */
  async function enter(meta?: string): Promise<SignalingClient> {
    const { id } = new PrivateRoom(new SharedSecret(secret), room.cluster);
    const stranger = connectSignaling({
      url: room.url,
      room: id,
      WebSocket,
      ...(meta && { meta }),
    });
    strangers.push(stranger);
    await new Promise((resolve) => stranger.addEventListener('ready', resolve));
    return stranger;
  }

  it('W6: nodes with the secret connect, and the server cannot read names or signals', async () => {
    const { WebSocket, sockets, signals } = watchedSockets();
    const seen: string[] = [];
    class Watched extends WebSocket {
      override send(data: string): void {
        seen.push(data);
        super.send(data);
      }
    }
    const [a, b] = await room.pair(
      { secret },
      { secret, WebSocket: Watched, instance: 'its-name' },
    );
    await exchange(a, b);
    expect([sockets.length, signals.length > 0]).toEqual([1, true]);

    // Ciphertext is random base64, which contains a short word such as "sdp" by chance. In JSON,
    // that word would be in quotes, and those are escaped if the JSON is inside a string.
    const plaintext = /its-name|candidate|"(sdp|offer)\\*"/;
    expect([...seen, sockets[0]?.url].join()).not.toMatch(plaintext);
  });

  it('W6: rejects and reports a peer with a different secret', async () => {
    const signaling = server.url;
    const [a, b] = await room.pair({ secret, signaling }, { secret, signaling });
    const stranger = room.start('c', { secret: createSecret(), signaling });
    await Promise.all(
      [a, b, stranger].map((end) => end.until('a fault', () => end.faults.length > 0)),
    );
    expect([a, b, stranger].map(({ faults }) => faults)).toEqual(
      Array(3).fill(['peer-unauthenticated']),
    );
    await exchange(a, b);
    expect(stranger.links).toEqual([]);
  });

  it('S18: replayed, delayed, redirected and reordered signals neither break nor create links', async () => {
    const signaling = server.url;
    const past: PassingSignal[] = [];
    server.tamper = (signal) => {
      past.push(signal);
      const replayed = past.slice(-20).map(({ data }) => ({ ...signal, data }));
      return [...replayed.toReversed(), signal, ...replayed];
    };
    const ends = ['a', 'b', 'c'].map((id) => room.start(id, { secret, signaling }));
    await Promise.all(ends.map((end) => end.untilLinks(2)));
    // A fourth node's signals trigger a replay of all earlier ones to nodes with open links.
    const last = room.start('d', { secret, signaling });
    await Promise.all([...ends, last].map((end) => end.untilLinks(3)));
    for (const { recorder } of ends) {
      expect(recorder.of('linkDown')).toEqual([]);
      expect(recorder.of('linkUp').length).toBe(3);
    }
  });

  it('S18: a call delayed until after the link opens does not create another', async () => {
    const signaling = server.url;
    const routes = new Set<string>();
    server.tamper = (signal) => {
      routes.add(signal.from);
      return [signal];
    };
    const { connections, rtc } = watchedRtc();
    const { WebSocket, sockets } = watchedSockets();
    const [a, b] = await room.pair({ secret, signaling }, { secret, signaling, rtc, WebSocket });
    const call = { kind: 'call', attempt: 1, from: 'a', to: 'b', seq: 0 } as const;
    const data = new PrivateRoom(new SharedSecret(secret), room.cluster).seal(encodeSignal(call));
    // The offerer sends the first signal.
    const [, from] = routes;
    sockets[0]?.emit('message', JSON.stringify({ type: 'signal', from, data }), false);
    await exchange(a, b);
    expect(connections.length).toBe(1);
  });

  it('S18: old offers replayed under a new sender are silently ignored', async () => {
    const signaling = server.url;
    const offers: PassingSignal[] = [];
    server.tamper = (signal) => {
      offers.push(signal);
      return [signal];
    };
    let isSpent = false;
    const { rtc } = watchedRtc();
    class RTCPeerConnection extends rtc.RTCPeerConnection {
      constructor(configuration?: RTCConfiguration) {
        if (isSpent) throw new Error('as when a try has failed');
        super(configuration);
      }
    }
    const { WebSocket, sockets } = watchedSockets();
    const a = room.start('a', { secret, signaling, rtc: { ...rtc, RTCPeerConnection }, WebSocket });
    const b = room.start('b', { secret, signaling });
    await Promise.all([a, b].map((end) => end.untilLinks(1)));
    isSpent = true;
    const meta = new PrivateRoom(new SharedSecret(secret), room.cluster).seal(
      '{"id":"b","instance":"b","startedAt":0}',
    );
    const { from: peer } = offers[0] as PassingSignal;
    const left = { type: 'left', peer, reason: 'timeout', seq: 1 };
    const joined = { type: 'joined', peer, meta, seq: 2 };
    for (const message of [left, joined, offers[0], left, joined, offers[0]]) {
      sockets[0]?.emit('message', JSON.stringify(message), false);
      await new Promise(setImmediate);
    }
    await exchange(a, b);
    expect(a.faults).toEqual([]);
  });

  it('S18: a late offer replayed by an attacker does not block a newer one', async () => {
    const signaling = server.url;
    const { WebSocket, sockets, signals } = watchedSockets();
    const meta = new PrivateRoom(new SharedSecret(secret), room.cluster).seal(
      '{"id":"b","instance":"b","startedAt":0}',
    );
    const { peer: from = '' } = await enter(meta);
    server.tamper = (offer) => {
      server.tamper = (signal) => [signal];
      // Report the offer as undelivered, so that the offerer makes a new one.
      const { ref } = JSON.parse(signals[0] ?? '');
      const error = JSON.stringify({ type: 'error', code: 'no_such_peer', ref });
      sockets[0]?.emit('message', error, false);
      return [{ ...offer, from }];
    };
    const a = room.start('a', { secret, signaling });
    room.start('b', { secret, signaling, WebSocket });
    await a.until('a link', () => a.links.length === 1, 5_000);
  });

  it('W5: a lost link recovers even if impostors copy both introductions', async () => {
    const { connections, rtc } = watchedRtc();
    const [, b] = await room.pair({ secret }, { secret, rtc });
    const { peers } = await enter();
    await Promise.all([...peers.values()].map(({ meta }) => enter(meta)));
    connections[0]?.close();
    await b.until('two links', () => b.recorder.of('linkUp').length === 2, 15_000);
  });
});

/** Connects a link with another connection, without a signaling server. */
function connect(
  link: Link,
  peer: SimplePeer,
  signals: { receive?: (signal: LinkSignal) => void },
) {
  signals.receive = (signal) => peer.signal(signal);
  peer.on('signal', (signal) => link.signal(signal as LinkSignal));
}

describe('channel binding', () => {
  const ends: { close(): unknown }[] = [];

  afterEach(() => {
    for (const end of ends.splice(0)) void end.close();
  });

  /** Creates a link bound to a secret and records its events. */
  function open(self: string, knows: string | null) {
    const events: string[] = [];
    const signals: { receive?: (signal: LinkSignal) => void } = {};
    const other = self === 'a' ? 'b' : 'a';
    const binding =
      knows === null ? undefined : new Binding(new SharedSecret(knows), 'room', self, other);
    const initiator = self === 'b';
    const settled = new Promise<void>((resolve) => {
      const note = (event: string) => {
        events.push(event);
        resolve();
      };
      const link = new Link(
        { initiator, rtc: loopbackRtc, iceServers: async () => [], binding },
        {
          signal: (signal) => signals.receive?.(signal),
          open: () => note('open'),
          message: () => note('message'),
          unauthenticated: () => note('unauthenticated'),
          stalled: () => undefined,
          unreachable: () => undefined,
          down: () => note('down'),
        },
      );
      ends.push({ close: () => link.close(0) });
      Object.assign(signals, { link });
    });
    return { link: (signals as unknown as { link: Link }).link, events, signals, settled };
  }

  function meet(initiator: boolean): SimplePeer {
    const wrtc = withWorkarounds(loopbackRtc);
    const peer = new SimplePeer({ initiator, config: { iceServers: [] }, wrtc });
    peer.on('error', () => undefined);
    ends.push({ close: () => peer.destroy() });
    return peer;
  }

  /** A man in the middle that substitutes its own fingerprints and relays the proofs. */
  async function throughTheMiddle(knows: string | null) {
    const [a, b] = [open('a', knows), open('b', knows)];
    const [toA, toB] = [meet(true), meet(false)];
    connect(a.link, toA, a.signals);
    connect(b.link, toB, b.signals);
    if (knows !== null) {
      // Takes both proofs first, because an end that refuses one closes and may lose its own.
      const [ofA, ofB] = await Promise.all(
        [toA, toB].map((peer) => new Promise((resolve) => peer.on('data', resolve))),
      );
      // `write` waits until the channel is open.
      toA.write(ofB as Uint8Array, () => undefined);
      toB.write(ofA as Uint8Array, () => undefined);
    }
    await Promise.all([a.settled, b.settled]);
    return [a.events, b.events];
  }

  it('S17: without a secret, a man in the middle goes undetected', async () => {
    expect(await throughTheMiddle(null)).toEqual([['open'], ['open']]);
  });

  it('S17: with a secret, both ends detect a man in the middle before the first message', async () => {
    const refused = ['unauthenticated', 'down'];
    expect(await throughTheMiddle(secret)).toEqual([refused, refused]);
  });

  it.each([
    ['knows another secret', (_: Uint8Array) => new Uint8Array(32)],
    ['sends back the proof that it got', (proof: Uint8Array) => proof],
    ['sends a message first', () => Uint8Array.of(0, 1, 2)],
    ['sends text', () => 'x'.repeat(32)],
    ['sends half of a proof', (proof: Uint8Array) => proof.subarray(16)],
  ])('W6: the link does not open if the peer %s', async (_, answer) => {
    const { link, signals, events, settled } = open('a', secret);
    const attacker = meet(true);
    connect(link, attacker, signals);
    attacker.on('data', (proof) => attacker.send(answer(proof as Uint8Array)));
    await settled;
    expect(events).toEqual(['unauthenticated', 'down']);
  });
});
