import { roomIdOf } from '@doyen/signaling';
import { connectSignaling, type SignalingClient } from '@doyen/signaling/internal';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { WebSocket } from 'ws';
import { encodeSignal, type Signal } from '../../src/signal.ts';
import { CANDIDATE, SDP } from '../fixtures.ts';
import { type End, exchange, openRoom, type Room, watchedRtc, watchedSockets } from './room.ts';

// simple-peer destroys a live connection on junk input, a duplicate answer or a bad candidate.
// Without filtering, anyone in the room could break every link.
describe('a malicious peer in the room', () => {
  let room: Room;
  let raw: SignalingClient | undefined;

  beforeEach(async () => {
    room = await openRoom();
  });

  afterEach(async () => {
    raw?.close();
    await room.close();
  });

  async function enter(meta?: string): Promise<SignalingClient> {
    const client = connectSignaling({
      url: room.url,
      room: roomIdOf(room.cluster),
      WebSocket,
      ...(meta !== undefined && { meta }),
    });
    raw = client;
    await new Promise((resolve) => client.addEventListener('ready', resolve));
    return client;
  }

  /** Sends to every peer and waits until the server has relayed everything. */
  async function attack(client: SignalingClient, texts: readonly string[]): Promise<void> {
    const self = client.peer as string;
    for (const peer of client.peers.keys()) for (const text of texts) client.send(peer, text);
    const passed = new Promise((resolve) => client.addEventListener('signal', resolve));
    client.send(self, 'last');
    await Promise.race([passed, new Promise((resolve) => setTimeout(resolve, 300))]);
  }

  function expectUnharmed(...ends: readonly End[]): void {
    for (const { recorder } of ends) {
      expect(recorder.of('linkDown')).toEqual([]);
      expect(recorder.of('linkUp').length).toBe(1);
    }
  }

  const FORGED: readonly Signal[] = ['a', 'b'].flatMap((to) => {
    const header = { attempt: 1_000_000, from: to === 'a' ? 'b' : 'a', to };
    return [
      { ...header, seq: 0, kind: 'offer', sdp: SDP } as const,
      { ...header, seq: 1, kind: 'answer', sdp: SDP } as const,
      { ...header, seq: 2, kind: 'ice', candidates: [CANDIDATE] } as const,
      { ...header, seq: 3, kind: 'call' } as const,
    ];
  });

  it('W1: junk does not affect a live link', async () => {
    const [a, b] = await room.pair();
    const client = await enter();
    const junk = ['', 'x', 'null', '[]', '{}', '{"sdp":1}', '{"type":"offer","sdp":"v=0"}'];
    const nested = `${'['.repeat(5_000)}${']'.repeat(5_000)}`;
    await attack(client, [
      ...junk,
      nested,
      '{"candidate":{"candidate":"x"}}',
      '{"renegotiate":true}',
    ]);
    await exchange(a, b);
    expectUnharmed(a, b);
  });

  it('W1: third-party signals do not affect a live link', async () => {
    const [a, b] = await room.pair();
    await attack(await enter(), FORGED.map(encodeSignal));
    await exchange(a, b);
    expectUnharmed(a, b);
  });

  it.each(['a', 'b'])('W1: signals that impersonate %s do not affect its link', async (victim) => {
    const [a, b] = await room.pair();
    const client = await enter(JSON.stringify({ id: victim, instance: victim, startedAt: 0 }));
    await attack(client, FORGED.map(encodeSignal));
    await exchange(a, b);
    expectUnharmed(a, b);
  });

  it('W2a: an impostor with another start time cannot make both ends wait for an offer', async () => {
    await enter(JSON.stringify({ id: 'a', instance: 'a', startedAt: 0 }));
    const b = room.start('b', { startedAt: 1 });
    await b.until('the impostor', () => b.recorder.of('discovery').at(-1)?.pending === 1);
    const a = room.start('a', { startedAt: 2 });
    await Promise.all([a, b].map((end) => end.untilLinks(1)));
    await exchange(a, b);
  });

  it('W1: replaying every signal does not affect a live link', async () => {
    const [ofA, ofB] = [watchedSockets(), watchedSockets()];
    const [a, b] = await room.pair({ WebSocket: ofA.WebSocket }, { WebSocket: ofB.WebSocket });
    expect(ofA.signals.length).toBeGreaterThan(0);
    expect(ofB.signals.length).toBeGreaterThan(0);
    for (const { resend } of [ofA, ofB, ofA, ofB]) resend();
    // Signals are relayed in order, so a later message confirms their delivery.
    await enter();
    await exchange(a, b);
    expectUnharmed(a, b);
  });

  it('W1: a peer that duplicates every signal still connects', async () => {
    class Doubling extends WebSocket {
      override send(data: string): void {
        super.send(data);
        if (data.includes('"type":"signal"')) super.send(data);
      }
    }
    const [a, b] = await room.pair({ WebSocket: Doubling }, { WebSocket: Doubling });
    await exchange(a, b);
    expectUnharmed(a, b);
  });

  it("W5: peer churn does not exhaust the browser's connections", async () => {
    const { connections, rtc } = watchedRtc();
    const b = room.start('b', { rtc, maxLinks: 2 });
    for (let round = 0; round < 8; round += 1) {
      const client = await enter(JSON.stringify({ id: 'a', instance: 'a', startedAt: 0 }));
      await b.until('it is seen', () => b.recorder.of('discovery').at(-1)?.pending === 1);
      client.close();
      await b.until('it is gone', () => b.recorder.of('discovery').at(-1)?.pending === 0);
    }
    expect(connections.length).toBe(4);
  });

  it('W1: an unresponsive peer delays discovery only while it is in the room', async () => {
    const client = await enter(JSON.stringify({ id: 'mute', instance: 'mute', startedAt: 0 }));
    const a = room.start('a');
    await a.until('one pending', () => a.recorder.of('discovery').at(-1)?.pending === 1);
    client.close();
    await a.until('none pending', () => a.recorder.of('discovery').at(-1)?.pending === 0);
  });
});
