// Counts the messages and timers of a room's ordinary work.

import { SERVER_ID } from '@doyen/core/internal';
import type { Simulation } from '@doyen/core/testing';
import { describe, expect, test, vi } from 'vitest';
import { usedRoom } from './named-room.ts';
import { drive, room } from './room.ts';
import { range } from './story.ts';
import { Wiretap } from './wiretap.ts';

async function roomAt(oneWayMs: number) {
  const world = await usedRoom();
  const { sim, ada } = world;
  sim.net.latency([oneWayMs, oneWayMs]);
  async function act(count: number, input?: string): Promise<void> {
    for (const _ of range(count)) await drive(sim, ada.actions.ignore(input));
  }
  return { ...world, act, tap: new Wiretap(sim) };
}

const probesOf = (tap: Wiretap) => tap.ofType('accept').filter(({ message }) => !message.update);

describe('actions in a row', () => {
  test.each([1, 20])('R19a: take five messages each, at %i ms each way', async (oneWayMs) => {
    const { sim, act, tap } = await roomAt(oneWayMs);
    await act(40);
    await sim.run(1000);
    expect(tap.packets.length).toBeLessThanOrEqual(5 * 40);
    expect(tap.packets.reduce((sum, { bytes }) => sum + bytes, 0)).toBeLessThan(1500 * 40);
  });

  test.each([1, 60, 140])('R19a: cause no probe, at %i ms each way', async (oneWayMs) => {
    const { sim, bob, act, tap } = await roomAt(oneWayMs);
    for (const count of range(6)) {
      void bob.actions.ignore(count);
      await sim.run(10);
      await act(count);
      await sim.run(1000);
    }
    expect(probesOf(tap)).toEqual([]);
  });

  test('R19a: do not wait for replies if they are large', async () => {
    const { sim, ada, tap } = await roomAt(1);
    for (const _ of range(3)) await drive(sim, ada.actions.read({ bytes: 40_000 }));
    await sim.run(10);
    expect(tap.ofType('accepted').filter(({ from }) => from === 'ada').length).toBeGreaterThan(2);
  });

  test('R19a: do not wait for a vote', async () => {
    const { sim, add, leader } = await room('devices', { latencyMs: [5, 5] });
    const startedAt = sim.now;
    for (const _ of range(20)) await add(leader, 'item');
    expect(sim.now - startedAt).toBeLessThan(20 * 15);
  });

  test.each(['accept', 'accepted'])('R19a: survive the loss of the last %s', async (type) => {
    const { sim, ada, bob, act, tap } = await roomAt(1);
    await act(2);
    tap.drop = ({ from, to, message }) => message.type === type && [from, to].includes('bob');
    await ada.add('last');
    await sim.run(200);
    tap.drop = null;
    await sim.run(500);
    expect(bob.value.at(-1)).toBe('ada: last');

    tap.packets = [];
    await sim.run(5000);
    expect(tap.packets).toEqual([]);
  });

  test('R19a: reach a page that has hung with a reply unsent', async () => {
    const { sim, ada, bob, act } = await roomAt(1);
    await act(2);
    sim.freeze('bob');
    await act(20);
    await ada.add('last');
    await sim.run(2000);
    sim.resume('bob');
    await sim.run(500);
    expect([bob.value.at(-1), bob.status]).toEqual(['ada: last', 'connected']);
  });
});

describe('timers', () => {
  function countTimers(sim: Simulation): () => number {
    const spies = sim.running.flatMap((id) =>
      (['timer', 'alarm'] as const).map((kind) => vi.spyOn(sim.node(id).engine.platform, kind)),
    );
    return () => spies.flatMap(({ mock }) => mock.calls).length;
  }

  test('M26: a lone action sets at most 200 until its room rests again', async () => {
    const { sim, ada } = await usedRoom();
    await sim.run(30_000);
    const count = countTimers(sim);
    await ada.add('lone');
    await sim.run(15_000);
    expect(count()).toBeLessThanOrEqual(200);
  });

  test('R19: an idle device sets at most 3.5 a second', async () => {
    const { sim } = await room('devices');
    const count = countTimers(sim);
    await sim.run(10_000);
    expect(count() / 3 / 10).toBeLessThanOrEqual(3.5);
  });
});

describe('a restart', () => {
  test.each(range(12))('R1b: has one ballot, however late pages return (%i)', async (seed) => {
    const { sim, open, ada, bob } = await usedRoom({ seed });
    const late = ['bob', 'cat'];
    sim.net.partition(late.map((id) => [id]));
    open(SERVER_ID);
    const tap = new Wiretap(sim);
    await sim.run(8000);
    expect([ada.status, bob.status]).toEqual(['connected', 'provisional']);
    const statuses = new Set<string>();
    ada.subscribe(() => statuses.add(ada.status));
    await bob.add('offline');

    sim.net.heal();
    await sim.run(10_000);
    expect([bob.status, ada.value.at(-1)]).toEqual(['connected', 'bob: offline']);
    expect([tap.ofType('prepare', 'ada').length, [...statuses]]).toEqual([1, ['connected']]);
  });

  test.each([400, 800])('R1a: repeats nothing, at %i ms each way', async (oneWayMs) => {
    const { sim, open, ada } = await roomAt(oneWayMs);
    open(SERVER_ID);
    const tap = new Wiretap(sim);
    await sim.run(20_000);
    expect(ada.status).toBe('connected');
    for (const type of ['hello', 'prepare', 'untrusted', 'accept'] as const) {
      expect(tap.ofType(type, 'ada'), type).toHaveLength(1);
    }
  });

  test.each(['hello', 'prepare', 'promise', 'accept'])(
    'R1a: repeats a lost %s on a slow link',
    async (type) => {
      const { sim, open, ada } = await roomAt(400);
      open(SERVER_ID);
      const tap = new Wiretap(sim);
      tap.drop = ({ message }) => message.type === type && tap.ofType(message.type).length <= 3;
      await sim.run(10_000);
      expect([ada.status, ada.online]).toEqual(['connected', ['ada', 'bob', 'cat']]);
    },
  );
});
