import { SERVER_ID } from '@doyen/core/internal';
import { expect, it, vi } from 'vitest';
import { driverOf } from '../../../../test-support/simulated-links.ts';
import { decode } from '../../../core/src/engines/mesh/machine/wire/message.ts';
import { namedRoom, usedRoom } from './named-room.ts';
import { drive } from './room.ts';
import { codesOf, range } from './story.ts';
import { Wiretap } from './wiretap.ts';

it('D27: a tab without a socket calls through its sibling, and counts as online', async () => {
  const { sim, open, server, cat } = await usedRoom();
  const second = open('ada/2');
  sim.net.cut('ada/2', SERVER_ID);
  await drive(sim, second.actions.add('relayed', { final: true }));
  sim.leave('bob');
  await sim.run(2000);
  expect([server.value, cat.online]).toEqual([
    ['ada: first', 'ada: relayed'],
    ['ada', 'cat'],
  ]);
});

it('D27a: the server looks for an absent page only through pages of the same user', async () => {
  const { sim, open, ada, bob } = await usedRoom();
  const sibling = open('ada/2');
  await sibling.add('second');
  const inboxes = [sibling, bob].map(({ node }) => vi.spyOn(driverOf(node).machine, 'receive'));

  sim.crash('ada');
  await bob.add('third');
  await sim.run(10_000);

  const wasAsked = inboxes.map(({ mock }) =>
    mock.calls
      .map(([, bytes]) => decode(bytes))
      .some((message) => message.type === 'relay' && message.target === ada.node.instance),
  );
  expect(wasAsked).toEqual([true, false]);
});

it("D27: a user's next page replays offline work and saved calls, also across a deploy", async () => {
  const { sim, open, ada, bob } = await usedRoom();
  sim.net.partition([['ada'], ['bob']]);
  await ada.add('offline');
  sim.net.heal();
  sim.net.partition([['ada']]);
  await sim.runUntil(() => bob.status === 'connected');
  sim.crash(SERVER_ID);
  void bob.actions.add('saved').catch(() => undefined);
  await sim.run(1000);
  for (const id of ['ada', 'bob']) sim.crash(id);
  sim.net.heal();
  const server = open(SERVER_ID);
  const pages = [open('ada'), open('bob')];
  await sim.run(10_000);
  expect(server.value.toSorted()).toEqual(['ada: first', 'ada: offline', 'bob: saved']);
  for (const page of pages) expect([page.status, page.undone]).toEqual(['connected', []]);
});

it('D28: a newcomer fetches the log from the server, without waiting for other users', async () => {
  const { sim, open, bob } = await usedRoom();
  await bob.add(...range(200).map(String));
  open('dan');
  const tap = new Wiretap(sim);
  await sim.run(1000);
  expect(tap.ofType('fetch-chunk').map(({ to }) => to)).toEqual(range(3).map(() => SERVER_ID));
  expect(tap.ofType('chunk', 'dan')).toHaveLength(3);
});

it('D28: pages that the application has linked carry on together, if the server trusts them', async () => {
  const { sim, open, ada, bob } = await usedRoom({ trustMembers: true, canMeet: true });
  sim.crash(SERVER_ID);
  await bob.add('together');
  await sim.runUntil(() => ada.value.includes('bob: together'), { withinMs: 1000 });
  sim.crash('bob');
  const server = open(SERVER_ID);
  await sim.runUntil(() => server.value.includes('bob: together'), { withinMs: 10_000 });
});

it("D23: one user's copy restores a lost database, with everyone's calls", async () => {
  const { sim, open, bob } = await usedRoom();
  await bob.add('second');
  await sim.run(1000);
  for (const id of sim.ids) sim.crash(id);
  const server = open(SERVER_ID, { hasCopy: false });
  const cat = open('cat');
  await cat.add('third');
  expect([server.value, cat.undone]).toEqual([['ada: first', 'bob: second', 'cat: third'], []]);
});

it.each([
  ['adopts its state', []],
  ["replays each user's calls if it has been used", ['cat: early']],
])('D23: a room that gains a server %s', async (_, early) => {
  const { sim, open } = namedRoom({ canMeet: true });
  const [ada, bob] = [open('ada', { hasServer: false }), open('bob', { hasServer: false })];
  await ada.add('old');
  await bob.add('old');
  await sim.run(1000);
  for (const id of sim.ids) sim.crash(id);
  const server = open(SERVER_ID);
  if (early.length > 0) await open('cat').add('early');
  const first = open('ada');
  await drive(sim, first.actions.online());
  const second = open('bob');
  await drive(sim, second.actions.online());
  expect([server.value, first.undone, second.undone]).toEqual([
    [...early, 'ada: old', 'bob: old'],
    [],
    [],
  ]);
});

/** Bob and Ada each add an item, and then the server loses both. Bob's page has closed. */
async function restoredRoom(options = {}) {
  const world = await usedRoom(options);
  const { sim, open, backUp, ada, bob } = world;
  const restore = backUp();
  await bob.add('newer');
  await ada.add('newer');
  await sim.run(1000);
  for (const id of ['bob', SERVER_ID]) sim.crash(id);
  restore();
  return { ...world, server: open(SERVER_ID) };
}

it.each([0, 1])(
  "D29: after an older backup, another user's call is no rollback, and returns with its author (%i lost)",
  async (lostCount) => {
    const { sim, open, server, ada, cat } = await restoredRoom();
    const tap = new Wiretap(sim);
    tap.drop = ({ message }) =>
      message.type === 'untrusted' && tap.ofType('untrusted', 'ada').length <= lostCount;
    await ada.add('after');
    await sim.run(5000);
    expect(server.value).toEqual(['ada: first', 'ada: newer', 'ada: after']);
    const reloaded = open('cat');
    await sim.run(5000);
    const bob = open('bob');
    await sim.run(5000);
    expect(server.value).toEqual(['ada: first', 'ada: newer', 'ada: after', 'bob: newer']);
    expect(cat.undone).toEqual([]);
    for (const page of [ada, bob, reloaded])
      expect([page.status, page.pending, page.undone]).toEqual(['connected', 0, []]);
  },
);

it("D30: with trustMembers, any device brings back everyone's calls", async () => {
  const { sim, server } = await restoredRoom({ trustMembers: true });
  await sim.run(5000);
  expect(server.value).toEqual(['ada: first', 'bob: newer', 'ada: newer']);
});

it('D29: a user is told about own calls that the server cannot attribute', async () => {
  const { sim, open, server } = await usedRoom();
  sim.crash('ada');
  // An instance without its user's prefix, as from `join()` and `replicated()`.
  const stranger = open('ada/2', { hasServer: false, hasPrefix: false, hasCopy: false });
  sim.net.partition([['ada/2']]);
  await stranger.add('unattributed');
  sim.crash('ada/2');
  sim.net.heal();
  const ada = open('ada');
  await ada.add('after');
  expect([server.value, ada.undone]).toEqual([['ada: first', 'ada: after'], ['truncated']]);
});

it('D30: a page with signaling reports a server that does not trust it, until that is corrected', async () => {
  const options = { hasSignaling: true, canMeet: true, trustMembers: false };
  const { sim, open } = await usedRoom(options);
  const guest = open('guest');
  await guest.add('trusted');
  open(SERVER_ID);
  await sim.run(10_000);
  const faults = sim.node('ada').events.filter(({ type }) => type === 'fault');
  expect(faults).toMatchObject([
    { code: 'members-untrusted', reason: expect.stringContaining('trustMembers: true') },
  ]);
  expect(codesOf(sim, 'guest', 'fault')).toEqual([]);

  options.trustMembers = true;
  open(SERVER_ID);
  await open('ada').add('second');
  await sim.run(10_000);
  expect(codesOf(sim, 'ada', 'fault')).toEqual([]);
});
