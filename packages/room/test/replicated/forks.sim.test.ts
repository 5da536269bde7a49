import { highestId } from '@doyen/core';
import { describe, expect, test } from 'vitest';
import { drive, listOn, room, simulateMode } from './room.ts';
import { addMany, healTo, leaderOf, range, split, watchRollbacks } from './story.ts';
import { Wiretap } from './wiretap.ts';

describe('a shrinking room', () => {
  describe.each(['leave', 'crash', 'restart'] as const)('%s', (fault) => {
    test.each(['leader', 'follower'])('R11: loses nothing, one %s at a time', async (role) => {
      const { sim, list, add } = await room('devices', { nodes: 5 });
      const rollbacks = watchRollbacks(sim);
      const items: string[] = [];
      for (const round of range(4)) {
        const leads = (id: string) => leaderOf(sim, id) === id;
        // The room can carry on before it has elected a leader.
        await sim.runUntil(() => sim.running.some(leads));
        const victim = sim.running.find((id) => leads(id) === (role === 'leader')) as string;
        await add(victim, `before ${round}`);
        sim[fault](victim);
        await sim.runUntil(() => fault === 'restart' || !sim.running.includes(victim));
        await drive(sim, Promise.all(sim.running.map((id) => list(id).ready())));
        await add(sim.running.at(-1) as string, `after ${round}`);
        items.push(`before ${round}`, `after ${round}`);
      }
      await healTo(sim, items);
      expect(rollbacks).toEqual({});
    });
  });

  test('R11a: forks immediately when the missing voters have left', async () => {
    const { sim, list } = await room('devices');
    sim.leave('n2');
    sim.leave('n3');
    expect(await drive(sim, list('n1').actions.add('a'), 500)).toBe(1);
  });

  test('R11a: forks 3 s after the last answer when half of it is silent', async () => {
    const { sim, list } = await room('devices', { nodes: 2 });
    sim.crash('n2');
    const survivor = list('n1');
    void survivor.actions.add('a');
    await sim.runUntil(() => survivor.status === 'connecting');
    expect(await sim.runUntil(() => survivor.value.length > 0)).toBeCloseTo(3000, -2);
  });

  test.each(['n1', 'n3'])('R11a: a minority (%s) waits out a short partition', async (id) => {
    const { sim, list } = await room('devices');
    const rollbacks = watchRollbacks(sim);
    sim.net.partition([[id]]);
    const call = list(id).actions.add('minority');
    await sim.run(4000);
    expect(list(id).value).toEqual([]);
    await healTo(sim, ['minority']);
    expect([await call, rollbacks]).toEqual([1, {}]);
  });

  test('R11b: a newcomer waits for a suspect instead of creating the state', async () => {
    const { sim, list, add } = await room('devices', { nodes: 1 });
    await add('n1', 'kept');
    sim.add('n2');
    await sim.run(3000);
    sim.pause('n1');
    const newcomer = list('n2');
    await sim.run(12_000);
    expect([leaderOf(sim, 'n2'), newcomer.isReady]).toEqual(['n2', false]);
    sim.resume('n1');
    await healTo(sim, ['kept']);
  });

  test('R11b: creating the state waits up to 13 s for discovery', async () => {
    const sim = simulateMode('devices', { nodes: 1 });
    Object.assign(sim.node('n1').engine.topology, { isDiscovering: () => true });
    const list = listOn(sim, 'n1');
    expect(await sim.runUntil(() => list.isReady)).toBeCloseTo(13_000, -2);
  });
});

describe.each([
  ['the default election', {}],
  ['highestId()', { election: highestId }],
])('a merge under %s', (_, options) => {
  describe.each(['n1', 'n4'])('with %s cut off', (loner) => {
    test.each([
      ['no tiebreaker', null, false],
      ['a tiebreaker for the room', 1, false],
      ['a tiebreaker for the loner', 9, true],
    ])('R12, R13: replays the loner after the majority, given %s', async (_, weight, leads) => {
      const { sim, add } = await room('devices', { ...options, nodes: 4 });
      const rollbacks = watchRollbacks(sim);
      await add('n2', 'shared');
      await split(sim, [loner]);
      for (const id of sim.ids) {
        const reading = weight ? { nodeCount: id === loner ? weight : 5, createdAt: 1 } : null;
        sim.node(id).leadership.setTiebreaker(() => reading);
      }
      const items = await addMany(sim, loner, 2);
      await add('n2', 'room');
      await sim.run(2000);
      await healTo(sim, ['shared', 'room', ...items]);
      expect(rollbacks).toEqual({});
      if (!('election' in options)) expect(leaderOf(sim, 'n2') === loner).toBe(leads);
    });

    test("R12: keeps the loser's actions if the winner did nothing", async () => {
      const { sim, add } = await room('devices', { ...options, nodes: 4 });
      const rollbacks = watchRollbacks(sim);
      await add('n2', 'shared');
      await split(sim, [loner]);
      await add(loner, 'loner');
      await healTo(sim, ['shared', 'loner']);
      expect(rollbacks).toEqual({});
    });
  });

  test('R16: three tabs of a laptop neither outvote nor outweigh two phones', async () => {
    const tabs = ['n1', 'n2', 'n5'];
    const nodes = [...tabs.map((id) => ({ id, device: 'laptop' })), 'n3', 'n4'];
    const { sim, list, add } = await room('devices', { ...options, nodes });
    const rollbacks = watchRollbacks(sim);
    sim.net.partition([tabs]);
    const call = list('n1').actions.add('laptop', { timeoutMs: 60_000 });
    await sim.run(4900);
    expect(list('n1').value).toEqual([]);
    await add('n3', 'phones');
    await drive(sim, call);
    expect([list('n1').status, list('n3').status]).toEqual(['provisional', 'connected']);
    await sim.run(10_000);
    await healTo(sim, ['phones', 'laptop']);
    expect(rollbacks).toEqual({});
  });
});

test('R16: two phones commit without the three tabs of a laptop', async () => {
  const tabs = ['n3', 'n4', 'n5'];
  const nodes = ['n1', 'n2', ...tabs.map((id) => ({ id, device: 'laptop' }))];
  const { sim, list } = await room('devices', { nodes });
  for (const id of tabs) sim.pause(id);
  expect(await drive(sim, list('n2').actions.add('a'), 200)).toBe(1);
});

test.each([
  ['a majority', 4, ['n2', 'n3', 'n3']],
  ['more calls', 3, ['n3', 'n3', 'n2']],
])('R12: under one leader, the fork with %s comes first', async (_, nodes, expected) => {
  // Only replication is partitioned, so the election never sees two sides. n1 lacks the state.
  const sim = simulateMode('devices', { nodes });
  const lists = sim.ids.slice(1).map((id) => listOn(sim, id));
  await sim.run(6000);
  const wire = new Wiretap(sim);
  wire.drop = ({ from, to }) => from === 'n3' || to === 'n3';
  const calls = ['n2', 'n3', 'n3'].map((id) =>
    listOn(sim, id).actions.add(id, { timeoutMs: 60_000 }),
  );
  await drive(sim, Promise.all(calls));
  wire.drop = null;
  await sim.run(15_000);
  for (const list of lists) expect(list.value).toEqual(expected);
});

test('R13: a call that both sides ran takes effect once', async () => {
  const { sim, list, add } = await room('devices');
  const rollbacks = watchRollbacks(sim);
  const wire = new Wiretap(sim);
  wire.drop = ({ to }) => to === 'n3';
  void list('n3').actions.add('both', { timeoutMs: 60_000 });
  await sim.run(200);
  await split(sim, ['n3']);
  wire.drop = null;
  await add('n3', 'guest');
  expect([list('n1').value, list('n3').value]).toEqual([['both'], ['both', 'guest']]);
  await healTo(sim, ['both', 'guest']);
  expect(rollbacks).toEqual({});
});

test('R13: a shared call is not replayed, however many ballots a member has missed', async () => {
  const { sim, add } = await room('devices');
  const rollbacks = watchRollbacks(sim);
  await add('n3', 'shared');
  await split(sim, ['n3']);
  for (const at of range(70)) {
    const [from, to] = at % 2 === 0 ? (['n1', 'n2'] as const) : (['n2', 'n1'] as const);
    await drive(sim, sim.node(from).leadership.transfer(to));
    await add(to, String(at));
  }
  await healTo(sim, ['shared', ...range(70).map(String)]);
  expect(rollbacks).toEqual({});
});

test('R13: sides that merge one after another keep every call once', async () => {
  const { sim, list, add } = await room('devices', { nodes: 4 });
  await split(sim, ['n1', 'n2']);
  await add('n1', 'left');
  await addMany(sim, 'n3', 2);
  await split(sim, ['n1'], ['n2']);
  await split(sim, ['n2']);
  const merged = ['n3 0', 'n3 1', 'left'];
  expect(list('n1').value).toEqual(merged);
  for (const id of ['n5', 'n6', 'n7']) list(sim.add(id).id);
  await split(sim, ['n1', 'n3', 'n4']);
  await healTo(sim, merged);
});

describe('what devices do not promise', () => {
  test('an action is missing until a device that saved it returns', async () => {
    const { sim, list, add } = await room('devices');
    new Wiretap(sim).drop = ({ to }) => to === 'n3';
    await add('n1', 'lost');
    sim.crash('n1');
    sim.crash('n2');
    expect(await add('n3', 'late')).toBe(1);
    list(sim.restart('n1').id);
    await healTo(sim, ['lost', 'late']);
  });

  test('the state ends with the storage of its last member', async () => {
    const { sim, add } = await room('devices', { nodes: 1 });
    await add('n1', 'lost');
    sim.restart('n1', { amnesia: true });
    expect(await add('n1', 'first')).toBe(1);
  });
});
