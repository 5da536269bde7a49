import { systemPlatform } from '@doyen/core/internal';
import type { Simulation } from '@doyen/core/testing';
import { describe, expect, test, vi } from 'vitest';
import { fixedSeeds } from '../../../../test-support/fault-schedules/schedule-count.ts';
import { MemoryJournals } from '../../../core/src/store/memory-journal.ts';
import { JournalStorage } from '../../src/replicated/runtime/storage.ts';
import { drive, listOn, room, simulateMode } from './room.ts';
import { codesOf, outcomeOf, range } from './story.ts';
import { Wiretap } from './wiretap.ts';

const storeOf = (sim: Simulation, id: string) => (sim.isOfTabs ? sim.browser.store : sim.store(id));

function journalOf(sim: Simulation, id: string) {
  const store = storeOf(sim, id).for((callback) => callback());
  return store.journal(sim.isOfTabs ? 'sim\nlist' : `sim\n${id}\nlist`);
}

function restartAll(sim: Simulation): void {
  for (const id of sim.running) listOn(sim, sim.restart(id).id);
}

describe.each(['tabs', 'quorum'] as const)('a journal (%s)', (mode) => {
  test.each(['write', 'torn'] as const)(
    'R2, R20: does not vote during a %s failure',
    async (failure) => {
      const { sim, list, add, leader, followers } = await room(mode);
      await add(leader, 'a');
      await sim.run(500);
      for (const id of followers) storeOf(sim, id).fail(failure);
      const call = list(leader).actions.add('b');
      await sim.run(failure === 'torn' ? 900 : 10_000);
      for (const id of sim.ids) expect(list(id).value).toEqual(['a']);
      for (const id of mode === 'tabs' ? [leader] : followers)
        expect(codesOf(sim, id, 'fault')).toEqual(['storage-failed']);
      for (const id of followers) storeOf(sim, id).fail(null);
      expect(await drive(sim, call, 5000)).toBe(2);
      restartAll(sim);
      expect(await add(leader, 'c')).toBe(3);
    },
  );

  test('R20: that cannot be read is not mistaken for an empty one', async () => {
    const { sim, list, add } = await room(mode);
    await add('n1', 'a');
    for (const id of sim.ids) sim.restart(id);
    await sim.run(15_000);
    for (const id of sim.ids) storeOf(sim, id).fail('read');
    const lists = sim.ids.map(list);
    await sim.run(10_000);
    expect(lists.filter(({ isReady }) => isReady)).toEqual([]);
    for (const id of sim.ids) storeOf(sim, id).fail(null);
    expect(await add('n1', 'b')).toBe(2);
  });

  test.each(['{"type":"acc', '{"type":"accept"}'])(
    'R20: is left alone if it has %s',
    async (text) => {
      const { sim, list, add } = await room(mode);
      await add('n1', 'a');
      await sim.run(500);
      const entries = await drive(sim, journalOf(sim, 'n1').append(text));
      restartAll(sim);
      const outcomes = Promise.all(
        [list('n1').ready(), list('n1').actions.add('b')].map(outcomeOf),
      );
      const expected = mode === 'tabs' ? ['storage-corrupt', 'storage-corrupt'] : [undefined, 2];
      expect(await drive(sim, outcomes)).toEqual(expected);
      await sim.run(5000);
      expect(codesOf(sim, 'n1', 'fault')).toEqual(['storage-corrupt']);
      expect(await drive(sim, journalOf(sim, 'n1').read())).toEqual(entries);
    },
  );

  test('R2: is compacted without losing anything', async () => {
    const { sim, add } = await room(mode);
    for (const at of range(300)) await add('n1', String(at));
    expect((await drive(sim, journalOf(sim, 'n1').read())).join('').length).toBeLessThan(80_000);
    restartAll(sim);
    expect(await add('n1', 'last')).toBe(301);
  });
});

test('at most 32 requests wait for a journal', async () => {
  const onStored = vi.fn();
  const storage = new JournalStorage({
    open: () => new MemoryJournals().open('key'),
    createVoter: () => 'voter',
    clock: systemPlatform(),
    onStored,
    onInvalid: vi.fn(),
    onFailure: vi.fn(),
  });
  for (const at of range(40)) storage.submit({ type: 'prepare', ballot: `${at}/a`, leader: 'a' });
  await new Promise((resolve) => setTimeout(resolve));
  expect(onStored).toHaveBeenCalledTimes(32);
});

describe('voters', () => {
  test('need a store with a journal', () => {
    const sim = simulateMode('quorum');
    Object.assign(sim.node('n1').engine.topology, { store: {} });
    expect(() => listOn(sim, 'n1')).toThrow(expect.objectContaining({ code: 'unsupported' }));
  });

  test('R6: must all take part in creating a state', async () => {
    const sim = simulateMode('quorum');
    listOn(sim, 'n2');
    const { add } = listOn(sim, 'n1').actions;
    await expect(drive(sim, add('a'))).rejects.toThrow('all of them for a new state');
    listOn(sim, 'n3');
    expect(await drive(sim, add('b'))).toBe(1);
  });

  test('R3, R6: do not count one that lost its storage toward recovery', async () => {
    const { sim, list, add, leader, followers } = await room('quorum');
    const [forgetful, behind] = followers;
    const wire = new Wiretap(sim);
    wire.drop = ({ to }) => to === behind;
    await add(leader, 'a');
    wire.drop = ({ from }) => from === leader;
    list(sim.restart(forgetful, { amnesia: true }).id);
    await sim.runUntil(() => sim.node(forgetful).voters.role === 'voter');
    await sim.run(10_000);
    await drive(sim, sim.node(leader).leadership.transfer(behind));
    expect(await outcomeOf(add(behind, 'never'))).toBe('timeout');
    wire.drop = null;
    await add(behind, 'b');
    expect(list(behind).value).toEqual(['a', 'b']);
  });

  test('R6: can lose their storage one after another', async () => {
    const { sim, list, add } = await room('quorum');
    for (const id of sim.ids) {
      await add(id, id);
      list(sim.restart(id, { amnesia: true }).id);
      await sim.run(40_000);
    }
    expect(await add('n1', 'last')).toBe(4);
  });

  test.each(fixedSeeds(4))(
    'R6a: can lose the next store as soon as the last has its role, if the state is quick (%i)',
    async (seed) => {
      const { sim, list, add } = await room('quorum', { seed });
      await add('n1', 'a');

      for (const id of seed % 2 ? [...sim.ids].reverse() : sim.ids) {
        list(sim.restart(id, { amnesia: true }).id);
        await sim.runUntil(() => sim.node(id).voters.role === 'voter');
      }

      expect(await add('n1', 'last')).toBe(2);
    },
  );

  test('R6a: take back one that was down during its repair before it has its role', async () => {
    const { sim, list, add, leader, followers } = await room('quorum');
    const [first, second] = followers;
    await add(leader, 'a');

    sim.restart(first, { amnesia: true });
    await sim.runUntil(() => sim.node(leader).voters.config?.voters.length === 2);
    sim.crash(first);
    await sim.run(40_000);

    list(sim.restart(first).id);
    await sim.runUntil(() => sim.node(first).voters.role === 'voter');
    list(sim.restart(second, { amnesia: true }).id);
    expect(await add(leader, 'last')).toBe(2);
  });

  // With seeds 6 and 61, the first call commits in the joint step, so one call would not be enough.
  test.each([1, 2, 6, 61])(
    'R6: can lose the next store once the last has its role and two successful calls (%i)',
    async (seed) => {
      const { sim, list, add } = await room('quorum', { seed });
      sim.net.latency([20, 200]);
      sim.net.loss(0.1);
      await add('n1', 'a');
      for (const id of seed % 2 ? [...sim.ids].reverse() : sim.ids) {
        list(sim.restart(id, { amnesia: true }).id);
        await sim.runUntil(() => sim.node(id).voters.role === 'voter');
        for (const _ of range(2)) await add(id, id);
      }
      expect(await add('n1', 'last')).toBe(8);
    },
  );

  test('R6: can be switched off as soon as remove() resolves', async () => {
    const { sim, add, leader, followers } = await room('quorum');
    for (const id of followers) {
      await add(id, id);
      await drive(sim, sim.node(leader).voters.remove(id));
      sim.crash(id);
    }
    restartAll(sim);
    expect(await add(leader, 'last')).toBe(3);
  });

  test('R6: remove() also waits for a state that is still being recovered', async () => {
    const { sim, list, add, leader, followers } = await room('quorum');
    await add(leader, 'a');
    for (const id of sim.ids) sim.restart(id);
    await sim.run(15_000);
    const node = sim.node(sim.node(leader).leadership.current?.id as string);
    list(node.id);
    const removal = node.voters.remove(followers.find((id) => id !== node.id) as string);
    expect(await drive(sim, outcomeOf(removal))).toBe('timeout');
  });

  test('R6: remove() times out while the state depends on the voter', async () => {
    const { sim, leader, followers } = await room('quorum');
    new Wiretap(sim).drop = ({ to }) => to === followers[0];
    const removal = sim.node(leader).voters.remove(followers[1]);
    await expect(drive(sim, removal)).rejects.toThrow('still depends on it');
  });

  test('R6: replace() moves the state to entirely new machines', async () => {
    const { sim, add, leader, followers } = await room('quorum', { nodes: 6 });
    const replace = async (by: string, old: string, id: string) => {
      await add(old, old);
      await drive(sim, sim.node(by).voters.replace(old, id));
      sim.crash(old);
    };
    await replace(leader, followers[0], 'n4');
    await replace(leader, followers[1], 'n5');
    await drive(sim, sim.node(leader).leadership.transfer('n4'));
    await replace('n4', leader, 'n6');
    await sim.run(1000);
    sim.crash('n4');
    restartAll(sim);
    expect(await add('n6', 'last')).toBe(4);
  });

  test('R3: never fork, however long a partition lasts', async () => {
    const { sim, list, add, leader, followers } = await room('quorum');
    sim.net.partition([[leader]]);
    const call = list(leader).actions.add('minority', { timeoutMs: 200_000 });
    await add(followers[0], 'majority');
    await sim.run(100_000);
    expect(list(leader).value).toEqual([]);
    sim.net.heal();
    expect(await drive(sim, call)).toBe(2);
  });
});
