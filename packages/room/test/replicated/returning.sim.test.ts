// What a room with logins sends to a member who has been away.
import { SERVER_ID } from '@doyen/core/internal';
import { describe, expect, test } from 'vitest';
import { type NamedRoomOptions, usedRoom } from './named-room.ts';
import { noise } from './noise.ts';
import { drive } from './room.ts';
import { Wiretap } from './wiretap.ts';

const PHONE = '555-0199';

async function room(options?: NamedRoomOptions) {
  const world = await usedRoom(options);
  const { sim, ada } = world;
  await sim.run(10_000);

  async function addAndDelete(): Promise<void> {
    await ada.add(PHONE);
    await drive(sim, ada.actions.pop());
  }

  /** Runs `action`, and returns what the server has sent to a page until the room has settled. */
  async function sentTo(id: string, action: () => unknown) {
    const wire = new Wiretap(sim);
    await action();
    await sim.run(10_000);
    const packets = wire.packets.filter(({ to }) => to === id);
    return {
      hasPhone: packets.some(({ text }) => text.includes(PHONE)),
      bytes: packets.reduce((sum, { bytes }) => sum + bytes, 0),
    };
  }

  return { ...world, addAndDelete, sentTo };
}

describe('a member who returns', () => {
  test.each([
    { awayMs: 60_000, deletedMs: 60_000 },
    { awayMs: 60_000, deletedMs: 0 },
    { awayMs: 0, deletedMs: 7000 },
  ])('D29b: gets nothing that was deleted $deletedMs ms ago', async ({ awayMs, deletedMs }) => {
    const { sim, open, ada, stored, addAndDelete, sentTo } = await room();
    await drive(sim, sim.leave('bob'));
    await sim.run(awayMs);
    await addAndDelete();
    await ada.add('kept');
    await sim.run(deletedMs);

    let bob = ada;
    const sent = await sentTo('bob', () => {
      bob = open('bob');
    });
    expect([sent.hasPhone, stored('bob').includes(PHONE)]).toEqual([false, false]);

    await bob.add('back');
    expect([bob.value, bob.undone]).toEqual([['ada: first', 'ada: kept', 'bob: back'], []]);
  });

  test.each([
    { count: 0, awayMs: 0, deletedMs: 11_000 },
    { count: 0, awayMs: 60_000, deletedMs: 0 },
    { count: 1, awayMs: 60_000, deletedMs: 0 },
  ])('D29b: gets none after a gap of $awayMs + $deletedMs ms ($count calls)', async (story) => {
    const { count, awayMs, deletedMs } = story;
    const { sim, ada, bob, addAndDelete, sentTo } = await room();
    sim.net.partition([['bob']]);
    await sim.run(awayMs);
    if (count > 0) await bob.add('offline');
    await addAndDelete();
    await sim.run(deletedMs);

    expect(await sentTo('bob', () => sim.net.heal())).toMatchObject({ hasPhone: false });
    expect([bob.value, bob.value.length, bob.undone]).toEqual([ada.value, 1 + count, []]);
  });

  test('D29b: gets a snapshot without what the last step has deleted', async () => {
    const { sim, open, bob, addAndDelete, sentTo } = await room();
    sim.net.partition([['bob']]);
    await bob.add('offline');
    await drive(sim, sim.leave('bob'));
    sim.net.heal();
    open(SERVER_ID);
    await sim.run(30_000);
    await addAndDelete();

    expect(await sentTo('bob', () => open('bob'))).toMatchObject({ hasPhone: false });
  });

  test('D29b: gets nothing that timers have added and deleted', async () => {
    const { sim, open, ada, sentTo } = await room();
    await drive(sim, ada.actions.flash(PHONE.split('')));
    await sim.run(100);
    await drive(sim, sim.leave('bob'));
    await sim.run(30_000);

    expect(await sentTo('bob', () => open('bob'))).toMatchObject({ hasPhone: false });
  });

  test('D29b: gets none from a server that has just opened the room again', async () => {
    const { sim, open, addAndDelete, sentTo } = await room();
    await drive(sim, sim.leave('bob'));
    await addAndDelete();
    await sim.run(30_000);

    open(SERVER_ID);
    expect(await sentTo('bob', () => open('bob'))).toMatchObject({ hasPhone: false });
  });

  test('D29b: gets the steps if the server trusts its members', async () => {
    const { sim, open, addAndDelete, sentTo } = await room({ trustMembers: true });
    await drive(sim, sim.leave('bob'));
    await addAndDelete();
    await sim.run(30_000);

    expect(await sentTo('bob', () => open('bob'))).toMatchObject({ hasPhone: true });
  });
});

describe('a large room is not downloaded again', () => {
  async function largeRoom() {
    const world = await room();
    await world.ada.add(noise(100_000, 1));
    await world.sim.run(10_000);

    /** Ada calls five times a second, until the function that this returns is called. */
    function keepBusy(): () => void {
      let isBusy = true;
      const call = () => void world.ada.actions.add('x').catch(() => undefined);
      const loop = () => void world.sim.sleep(200).then(() => isBusy && [call(), loop()]);
      loop();
      return () => {
        isBusy = false;
      };
    }

    return { ...world, keepBusy };
  }

  test.each(['a gap', 'a reload', 'a second tab'])('D29b: after %s', async (what) => {
    const { sim, open, keepBusy, sentTo } = await largeRoom();
    const stop = keepBusy();
    await sim.run(2000);

    const { bytes } = await sentTo(what === 'a second tab' ? 'bob/2' : 'bob', async () => {
      if (what === 'a gap') sim.net.partition([['bob']]);
      if (what === 'a reload') void sim.leave('bob');
      await sim.run(5000);
      sim.net.heal();
      if (what !== 'a gap') open(what === 'a reload' ? 'bob' : 'bob/2');
      await sim.run(1000);
      stop();
    });
    expect(bytes).toBeLessThan(30_000);
  });

  test.each([1000, 60_000])('D29b: after a restart of %i ms that interrupts a step', async (ms) => {
    const { sim, open, ada, bob, stored, sentTo } = await largeRoom();
    const wire = new Wiretap(sim);
    wire.drop = ({ from }) => from === SERVER_ID;
    void ada.actions.add('unsent').catch(() => undefined);
    await sim.runUntil(() => stored().includes('unsent'));
    sim.crash(SERVER_ID);
    await sim.run(ms);

    open(SERVER_ID);
    const { bytes } = await sentTo('bob', () => ada.add('early'));
    expect(bob.value.slice(2)).toEqual(['ada: unsent', 'ada: early']);
    expect(bytes).toBeLessThan(10_000);
  });

  test('D29b: after a long absence in which no action has run', async () => {
    const { sim, open, cat, sentTo } = await largeRoom();
    await cat.add('last');
    await sim.run(1000);
    await drive(sim, sim.leave('bob'));
    await drive(sim, sim.leave('cat'));
    await sim.run(30_000);
    open(SERVER_ID);
    await sim.run(30_000);

    expect((await sentTo('bob', () => open('bob'))).bytes).toBeLessThan(10_000);
  });
});
