import { PRESENCE_CHANNEL, SERVER_ID } from '@doyen/core/internal';
import type { Simulation } from '@doyen/core/testing';
import { describe, expect, it, vi } from 'vitest';
import { encode } from '../../../core/src/engines/mesh/machine/wire/message.ts';
import type { MeshEngine } from '../../../core/src/engines/mesh/mesh-engine.ts';
import { codesOf, leaderOf, range } from '../replicated/story.ts';
import { room } from './room.ts';

describe('with a server', () => {
  it('P5: a page sends each value once, and the server sends one frame a tick', async () => {
    const { sim, ids, wire, count, move, seenBy, on } = await room(4, { hasServer: true });
    await move(ids, 2000);
    expect(wire.sent.filter((route) => !route.includes(SERVER_ID))).toEqual([]);
    // Each second has 20 frames and an acknowledgment.
    for (const route of [`n1>${SERVER_ID}`, `${SERVER_ID}>n1`])
      expect(Math.floor(count(route) / 2)).toBe(21);
    await sim.run(200);
    const { x } = on('n1').value;
    expect(seenBy('n1')).toEqual([`n2:${x}`, `n3:${x}`, `n4:${x}`]);
  });

  it('P2: the last value reaches a latecomer, also after a deploy, and then nothing is sent', async () => {
    const { sim, on, open, wire, seenBy, move } = await room(2, { hasServer: true });
    on('n1').update({ x: 1 });
    await sim.run(3000);
    open('n3');
    await sim.run(1000);
    expect(seenBy('n3')).toEqual(['n1:1', 'n2:0']);
    sim.crash(SERVER_ID);
    on('n2').update({ x: 2 });
    await sim.run(1000);
    open(SERVER_ID);
    open('n4');
    await sim.run(5000);
    expect([seenBy('n1'), seenBy('n4')]).toEqual([
      ['n2:2', 'n3:0', 'n4:0'],
      ['n1:1', 'n2:2', 'n3:0'],
    ]);
    await move([], 10_000, 10_000);
    expect(wire.sent).toEqual([]);
  });

  it('P2: a value in a lost frame is repaired while others keep moving', async () => {
    const { sim, on, wire, seenBy, move } = await room(3, { hasServer: true });
    on('n2').update({ note: 'x'.repeat(2000) });
    await move(['n2'], 500);
    on('n1').update({ x: 7 });
    await sim.run(10);
    wire.isLost = true;
    await move(['n2'], 100);
    wire.isLost = false;
    expect(seenBy('n3')).toContain('n1:0');
    await move(['n2'], 2000);
    expect(seenBy('n3')).toContain('n1:7');
  });

  it('P2: an evicted page returns, and meets those who came meanwhile', async () => {
    const { sim, on, open, seenBy } = await room(2, { hasServer: true });
    sim.pause('n2');
    await sim.run(40_000);
    expect(sim.node(SERVER_ID).members).toHaveLength(2);
    on('n1').update({ x: 1 });
    open('n3');
    await sim.run(3000);
    sim.resume('n2');
    await sim.run(5000);
    expect([seenBy('n2'), seenBy('n3')]).toEqual([
      ['n1:1', 'n3:0'],
      ['n1:1', 'n2:0'],
    ]);
  });

  it.each(range(6))('M24b: a page sees the others soon after an outage (%i)', async (at) => {
    const { sim, seenBy } = await room(4, { hasServer: true });
    await sim.run(at * 170);
    sim.net.cut('n3', SERVER_ID);
    await sim.run(10_000 + at * 130);
    expect(seenBy('n3')).toEqual([]);
    sim.net.join('n3', SERVER_ID);
    await sim.runUntil(() => seenBy('n3').length === 3, { withinMs: 3000 });
  });

  it('P5: cursors resume as soon as a relay replaces a failed link to the server', async () => {
    const { sim, on, move, seenBy } = await room(3, { hasServer: true });
    sim.net.join('n1', 'n3');
    await sim.run(8000);
    await move(['n2'], 2500);
    sim.net.cut('n3', SERVER_ID);
    const isDirect = () =>
      sim.node(SERVER_ID).members.some(({ id, link }) => id === 'n3' && link === 'direct');
    for (let turn = 0; turn < 50 && isDirect(); turn += 1) await move(['n2'], 100);
    await move(['n2'], 500);
    await sim.run(200);
    expect(seenBy('n3')).toContain(`n2:${on('n2').value.x}`);
  });

  it("P2: a value that overtakes its page's record is shown once that arrives", async () => {
    const { sim, inject, frame, seenBy } = await room(1, { hasServer: true });
    sim.add('n2');
    inject(SERVER_ID, 'n1', frame('n2', '{"x":5}'));
    await sim.run(20);
    expect([sim.node('n1').members.length, seenBy('n1')]).toEqual([2, []]);
    await sim.run(1000);
    expect(seenBy('n1')).toEqual(['n2:5']);
  });

  it('P5: linked pages, such as tabs, hear each other directly and the rest through the server', async () => {
    const { sim, on, count, move, seenBy } = await room(3, { hasServer: true });
    sim.net.join('n1', 'n2');
    await sim.run(8000);
    await move(['n1'], 1000);
    await sim.run(200);
    const seen = `n1:${on('n1').value.x}`;
    expect([seenBy('n2')[0], seenBy('n3')[0], count(`${SERVER_ID}>n2`)]).toEqual([seen, seen, 0]);

    await sim.run(2000);
    sim.net.cut('n1', 'n2');
    on('n1').update({ x: 1 });
    await sim.run(8000);
    expect(seenBy('n2')[0]).toBe('n1:1');
  });

  it('P5: the server gets nothing once all pages are linked, and keeps no stale value', async () => {
    const { sim, ids, on, open, wire, move } = await room(2, { hasServer: true });
    sim.net.heal();
    await sim.run(8000);
    await move(ids, 500);
    expect(wire.sent.filter((route) => route.includes(SERVER_ID))).toEqual([]);
    open('n3');
    const seen = new Set<number>();
    on('n3').subscribe((others) => {
      for (const { value } of others) seen.add(value.x);
    });
    await sim.run(2000);
    expect([...seen]).toEqual([on('n1').value.x]);
  });

  it('P5: a page without a link to the server reaches it through a relay', async () => {
    const { sim, on, seenBy } = await room(3, { hasServer: true });
    sim.net.join('n1', 'n2');
    sim.net.cut('n1', SERVER_ID);
    await sim.run(15_000);
    on('n1').update({ x: 1 });
    on('n3').update({ x: 3 });
    await sim.run(500);
    expect([seenBy('n1')[1], seenBy('n3')[0]]).toEqual(['n3:3', 'n1:1']);
  });

  it('P5: the host stands in while the server is down, and then steps back', async () => {
    const { sim, on, open, seenBy } = await room(3, { hasServer: true });
    for (const id of ['n2', 'n3']) sim.net.join('n1', id);
    await sim.run(5000);
    sim.crash(SERVER_ID);
    on('n2').update({ x: 1 });
    await sim.run(10_000);
    expect(seenBy('n3')).toEqual(['n1:0', 'n2:1']);
    open(SERVER_ID);
    for (const id of ['n1', 'n2']) on(id).update({ x: 2 });
    await sim.run(5000);
    expect(seenBy('n3')).toEqual(['n1:2', 'n2:2']);
  });

  it('P3a: a slow visitor gets fewer frames, is not suspected, and delays nobody', async () => {
    const { sim, ids, on, count, move, seenBy } = await room(4, { hasServer: true });
    sim.net.bandwidth(128, { to: 'n4' });
    const suspect = vi.fn();
    sim.node(SERVER_ID).addEventListener('membersuspect', suspect);
    for (const id of ids) on(id).update({ note: 'x'.repeat(700) });
    await move(ids, 6000, 25);
    expect(count(`${SERVER_ID}>n1`) / 6).toBeGreaterThan(20);
    expect(count(`${SERVER_ID}>n4`) / 6).toBeLessThan(10);
    const ageAt = (id: string) => sim.now - Number(on(id).others[1]?.value.x);
    expect(ageAt('n1')).toBeLessThan(200);
    expect(ageAt('n4')).toBeLessThan(2000);
    await sim.run(3000);
    expect(seenBy('n4')).toEqual(['n1', 'n2', 'n3'].map((id) => `${id}:${on(id).value.x}`));
    expect(suspect).not.toHaveBeenCalled();
  });

  it('P2: a visitor that never opens presence does not keep the server ticking', async () => {
    const { sim, wire, move } = await room(2, { hasServer: true, absent: ['n2'] });
    await sim.run(10_000);
    const { platform } = sim.node(SERVER_ID).engine;
    const timer = vi.spyOn(platform, 'timer');
    await move([], 16_000, 16_000);
    expect(wire.sent.filter((route) => route.endsWith('>n2'))).toHaveLength(2);
    expect(timer.mock.calls.length).toBeLessThan(16 * 10);
  });

  it.each([SERVER_ID, 'n1'])("P6: a visitor cannot send %s another page's value", async (to) => {
    const { sim, inject, frame, seenBy } = await room(3, { hasServer: true });
    const relay = tapRelay(sim, SERVER_ID);
    const forgery = frame('n2', '{"x":666}');
    inject('n3', to, forgery);
    await sim.run(500);
    relay({ origin: 'n2', target: to }, forgery);
    relay({ origin: SERVER_ID, target: 'n1' }, forgery);
    await sim.run(500);
    expect(seenBy('n1')).toEqual(['n2:0', 'n3:0']);
  });

  it('P6: a linked visitor cannot pass values on, or pose as the server', async () => {
    const { sim, inject, frame, seenBy } = await room(3, { hasServer: true });
    sim.net.join('n1', 'n3');
    await sim.run(8000);
    const relay = tapRelay(sim, 'n1');
    const forgery = frame('n2', '{"x":666}');
    inject('n3', 'n1', forgery);
    await sim.run(500);
    for (const origin of ['n2', SERVER_ID]) relay({ origin, target: 'n1' }, forgery);
    await sim.run(500);
    expect(seenBy('n1')).toEqual(['n2:0', 'n3:0']);
  });

  it("P4: a hub's malformed and oversized frames are dropped whole", async () => {
    const { sim, inject, frame, seenBy } = await room(2, { hasServer: true });
    const valid = [sim.node('n2').instance, 9, '', { x: 9 }];
    const large = ['other', 1, '', { note: 'x'.repeat(8000) }];
    const invalid = [
      [valid, large, large, large],
      [valid, ['other', 0, '', {}]],
      [valid, ['other', 1, 'x'.repeat(129), {}]],
      [valid, ['other', 1, '', []]],
      [valid, null],
    ].map((updates) => JSON.stringify({ type: 'frame', updates }));
    for (const text of [...invalid, frame('n2', `{"x":"${'x'.repeat(9000)}"}`)]) {
      inject(SERVER_ID, 'n1', text);
      await sim.run(1100);
    }
    expect(codesOf(sim, 'n1', 'violation')).toEqual(range(6).map(() => 'P4'));
    expect(seenBy('n1')).toEqual(['n2:0']);
  });

  it('P4: only the newest 256 values of unknown pages are kept', async () => {
    const { sim, inject, frame, seenBy } = await room(1, { hasServer: true });
    sim.add('n2');
    inject(SERVER_ID, 'n1', frame('n2', '{"x":5}'));
    const updates = range(300).map((at) => [`unknown${at}`, 1, '', {}]);
    inject(SERVER_ID, 'n1', JSON.stringify({ type: 'frame', updates }));
    await sim.run(1000);
    expect([sim.node('n1').members.length, seenBy('n1')]).toEqual([3, []]);
  });
});

describe('without a server', () => {
  /** Four pages, of which only the first two guests cannot link. */
  async function unlinkedGuests(absent: string[] = []) {
    const world = await room(4, { absent });
    const host = leaderOf(world.sim, 'n1');
    const [other, ann, bob] = world.ids.filter((id) => id !== host) as [string, string, string];
    world.sim.net.cut(ann, bob);
    await world.sim.run(8000);
    return { ...world, host, other, ann, bob };
  }

  it('P5: the host passes values on between two guests who cannot link, and to nobody else', async () => {
    const { sim, on, count, move, seenBy, host, other, ann, bob } = await unlinkedGuests();
    await move([ann], 1000);
    await sim.run(200);
    expect(seenBy(bob)).toContain(`${ann}:${on(ann).value.x}`);
    expect([count(`${ann}>${bob}`), count(`${host}>${other}`)]).toEqual([0, 0]);
  });

  it('P2: a value that the host took with it arrives after the failover', async () => {
    const { sim, on, seenBy, host, ann, bob } = await unlinkedGuests();
    sim.net.cut(host, bob, { oneWay: true });
    on(ann).update({ x: 1 });
    await sim.run(100);
    sim.crash(host);
    expect(seenBy(bob)).toContain(`${ann}:0`);
    await sim.run(10_000);
    expect(seenBy(bob)).toContain(`${ann}:1`);
  });

  it('P5: a guest without a link to the host reaches it through a relay', async () => {
    const { sim, on, seenBy, host, ann, bob } = await unlinkedGuests();
    sim.net.cut(ann, host);
    await sim.run(8000);
    for (const id of [host, ann, bob]) on(id).update({ x: 1 });
    await sim.run(500);
    expect(seenBy(ann)).toEqual(expect.arrayContaining([`${host}:1`, `${bob}:1`]));
    for (const id of [host, bob]) expect(seenBy(id)).toContain(`${ann}:1`);
  });

  it('P5: another member stands in for a host that has not opened presence', async () => {
    const { sim, on, seenBy, host, ann, bob } = await unlinkedGuests(['n1']);
    expect(host).toBe('n1');
    on(ann).update({ x: 1 });
    await sim.run(500);
    expect(seenBy(bob)).toContain(`${ann}:1`);
  });

  it('P5: a host without a value of its own passes values on', async () => {
    const { sim, on, seenBy } = await room(3, { isUsed: false });
    sim.net.cut('n2', 'n3');
    await sim.run(8000);
    on('n2').update({ x: 1 });
    await sim.run(500);
    expect([leaderOf(sim, 'n1'), seenBy('n3')]).toEqual(['n1', ['n2:1']]);
  });
});

/**
 * Returns a function that repeats a presence message on the link that brought it, in a relay's
 * envelope.
 */
function tapRelay(sim: Simulation, id: string) {
  const { driver } = sim.node(id).engine as MeshEngine;
  const receive = vi.spyOn(driver.machine, 'receive');
  return ({ origin, target }: { origin: string; target: string }, text: string) => {
    const data = new TextEncoder().encode(text);
    const [peer = ''] =
      receive.mock.calls.find(([, bytes]) => Buffer.from(bytes).includes(text)) ?? [];
    expect(peer).not.toBe('');
    const sequence = 2 ** 30;
    const payload = encode({
      type: 'channel',
      channel: PRESENCE_CHANNEL,
      base: 0,
      sequence,
      epoch: 0,
      data,
    });
    const ends = { origin: sim.node(origin).instance, target: sim.node(target).instance };
    const bytes = encode({ type: 'relay', ...ends, sequence, hops: 8, payload });
    driver.input((machine) => machine.receive(peer, bytes));
  };
}
