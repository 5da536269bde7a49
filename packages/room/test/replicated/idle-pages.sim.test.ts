// Pages without `signaling` that lose their server while they have nothing to run.

import { SERVER_ID } from '@doyen/core/internal';
import { describe, expect, it } from 'vitest';
import { type NamedRoomOptions, usedRoom } from './named-room.ts';
import { noise } from './noise.ts';
import { drive } from './room.ts';
import { Wiretap } from './wiretap.ts';

/** A used room in which Ada has a second tab. */
async function roomWithSibling(options?: NamedRoomOptions) {
  const room = await usedRoom(options);
  const sibling = room.open('ada/2');
  await room.sim.run(2000);

  /** Starts the server again, and returns the pages to which it sends the whole room. */
  async function restart(): Promise<string[]> {
    room.open(SERVER_ID);
    const wire = new Wiretap(room.sim);
    await room.sim.run(10_000);
    return room.sim.ids.filter((id) => wire.updatesTo(id).some(({ snapshot }) => snapshot));
  }

  return { ...room, sibling, restart };
}

/** Records a page's status, and each change of it. */
function statusesOf(page: Awaited<ReturnType<typeof usedRoom>>['ada']): string[] {
  const statuses: string[] = [page.status];
  page.subscribe(() => {
    if (page.status !== statuses.at(-1)) statuses.push(page.status);
  });
  return statuses;
}

describe('an idle page', () => {
  it('D22b: downloads almost nothing after an outage', async () => {
    const { sim, open, ada, bob, sibling } = await roomWithSibling();
    await ada.add(noise(270_000, 1));
    await sim.run(2000);
    sim.crash(SERVER_ID);
    await sim.run(60_000);

    open(SERVER_ID);
    const wire = new Wiretap(sim);
    await sim.run(10_000);
    for (const page of [ada, bob, sibling]) expect(page.status).toBe('connected');
    expect(wire.packets.reduce((sum, { bytes }) => sum + bytes, 0)).toBeLessThan(10_000);
  });

  it('D22c: is provisional after 6 s, like a page that has forked', async () => {
    const { sim, ada, bob, sibling, restart } = await roomWithSibling();
    const pages = [ada, bob, sibling];
    const histories = pages.map(statusesOf);
    sim.crash(SERVER_ID);
    await sim.run(4500);
    for (const page of pages) expect(page.status).toBe('connecting');
    await sim.run(2500);
    for (const page of pages) expect(page.status).toBe('provisional');

    await sim.run(60_000);
    await restart();
    for (const statuses of histories) {
      expect(statuses.slice(0, 4)).toEqual([
        'connected',
        'connecting',
        'provisional',
        'connecting',
      ]);
      expect(statuses.lastIndexOf('provisional')).toBe(2);
      expect(statuses.at(-1)).toBe('connected');
    }
  });

  it.each([
    [8000, 0],
    [8000, 5],
    [600_000, 0],
    [600_000, 5],
  ])('D22c: is connected after %i ms only with the %i calls that it missed', async (ms, count) => {
    const { sim, ada, bob } = await usedRoom();
    sim.net.partition([['ada']]);
    for (let call = 0; call < count; call++) await bob.add(`missed ${call}`);
    await sim.runUntil(() => ada.status === 'provisional', { withinMs: 40_000 });
    await sim.run(ms);

    sim.net.heal();
    await sim.runUntil(() => ada.status === 'connected', { withinMs: 10_000 });
    expect(ada.value).toHaveLength(1 + count);
  });

  it('D22c: does not take an update that the outage delayed for the latest one', async () => {
    const { sim, ada, bob } = await usedRoom();
    const wire = new Wiretap(sim);
    wire.drop = ({ to }) => to === 'ada';
    await bob.add('delayed');
    const delayed = wire.ofType('accept', 'ada').find(({ message }) => message.update);
    sim.net.partition([['ada']]);
    await sim.run(8000);
    await bob.add('latest');

    const statuses = statusesOf(ada);
    sim.net.heal();
    await sim.run(5000);
    wire.inject(SERVER_ID, 'ada', delayed?.text as string);
    await sim.run(1000);
    expect(statuses).toEqual(['provisional', 'connecting']);

    wire.drop = null;
    await sim.run(3000);
    expect(ada).toMatchObject({ status: 'connected', value: bob.value });
  });
});

describe('a fork', () => {
  it.each([
    ['bob', 8000, ['bob']],
    ['bob', 600_000, ['bob']],
    ['ada', 60_000, ['ada', 'ada/2']],
    ['sibling', 60_000, ['ada', 'ada/2']],
  ] as const)('D22b: starts immediately when %s clicks after %i ms', async (who, ms, forked) => {
    const room = await roomWithSibling();
    const { sim } = room;
    sim.crash(SERVER_ID);
    await sim.run(ms);

    const histories = [room.ada, room.bob, room.sibling].map(statusesOf);
    const clickedAt = sim.now;
    await room[who].add('offline');
    // The simulator's tabs are 20 ms apart.
    expect(sim.now - clickedAt).toBeLessThan(who === 'bob' ? 20 : 250);
    expect(histories.flat()).toEqual(['provisional', 'provisional', 'provisional']);

    expect(await room.restart()).toEqual(forked);
    expect(room.cat.value).toEqual(['ada: first', `${room[who].user}: offline`]);
  });

  it('D22b, D26: does not start for a final call, which rejects immediately', async () => {
    const { sim, bob, sibling, restart } = await roomWithSibling();
    sim.crash(SERVER_ID);
    await sim.run(60_000);

    for (const page of [bob, sibling]) {
      const call = page.actions.add('final', { final: true });
      await expect(drive(sim, call, 10)).rejects.toThrow('did not run: it is final');
    }
    await sim.run(1000);
    expect(await restart()).toEqual([]);
  });

  it("D22b: starts although a sibling's first request is lost", async () => {
    const { sim, ada, sibling } = await roomWithSibling();
    sim.crash(SERVER_ID);
    await sim.run(60_000);

    const wire = new Wiretap(sim);
    wire.drop = () => wire.packets.length === 1;
    await sibling.add('offline');
    expect(wire.packets[0]?.message.type).toBe('fork-request');
    expect(ada.value).toContain('ada: offline');
  });

  it.each(['ada', 'ada/2'])('D22b: starts although %s has hung since the outage', async (id) => {
    const { sim, ada, sibling } = await roomWithSibling();
    sim.crash(SERVER_ID);
    await sim.run(30_000);
    sim.pause(id);
    await sim.run(30_000);

    const page = id === 'ada' ? sibling : ada;
    const statuses = statusesOf(page);
    await drive(sim, page.actions.add('offline'), 100);
    expect(statuses).toEqual(['provisional']);
  });

  it('D22b: starts for a timer, but only once that is due', async () => {
    const { sim, ada, bob, restart } = await roomWithSibling();
    await drive(sim, ada.actions.addIn(90_000));
    const dueAt = sim.now + 90_000;
    sim.crash(SERVER_ID);
    await sim.run(30_000);
    expect(await restart()).toEqual([]);

    sim.crash(SERVER_ID);
    await sim.runUntil(() => bob.value.length === 2, { withinMs: 60_000 });
    expect(Math.abs(sim.now - dueAt)).toBeLessThan(200);
  });

  it('D22b: starts for a tab that opens during the outage', async () => {
    const { sim, open } = await usedRoom();
    sim.crash(SERVER_ID);
    await sim.run(30_000);

    const sibling = open('ada/2');
    await drive(sim, sibling.ready(), 2000);
    expect(sibling).toMatchObject({ status: 'provisional', value: ['ada: first'] });
  });

  it.each(['ada', 'ada/2'])('D22b: starts for %s, which slept through a call', async (id) => {
    const { sim, ada, bob, sibling } = await roomWithSibling();
    sim.pause(id);
    await sim.run(60_000);
    await bob.add('meanwhile');
    sim.crash(SERVER_ID);
    await sim.run(30_000);

    sim.resume(id);
    await sim.run(15_000);
    for (const page of [ada, sibling]) expect(page.value).toEqual(bob.value);
  });

  it('D22b: starts for the waiting call of a tab that has closed', async () => {
    const { sim, ada, sibling } = await roomWithSibling();
    sim.crash(SERVER_ID);
    void Promise.allSettled([sibling.actions.add('waiting')]);
    await sim.run(2000);
    sim.leave('ada/2');

    await sim.run(10_000);
    expect(ada.value).toEqual(['ada: first', 'ada: waiting']);
  });

  it('D22b: needs no reason in a room with signaling', async () => {
    const options = { hasSignaling: true, canMeet: true, trustMembers: true };
    const { sim, restart } = await roomWithSibling(options);
    sim.crash(SERVER_ID);
    await sim.run(10_000);
    expect(await restart()).toHaveLength(4);
  });
});
