import type { Simulation } from '@doyen/core/testing';
import { describe, expect, test } from 'vitest';
import { replicated } from '../../src/replicated/index.ts';
import { drive, MODES, room, simulateMode } from './room.ts';
import { codesOf, healTo, outcomeOf } from './story.ts';
import { Wiretap } from './wiretap.ts';

const storedText = (sim: Simulation, id: string) => JSON.stringify(sim.store(id).journals);

describe.each(MODES)('forget() (%s)', (mode) => {
  test.each(['leader', 'follower'])(
    'R26: closes the state of a %s, which can reopen it',
    async (role) => {
      const { sim, list, add, leader, followers } = await room(mode);
      const [id, other] = role === 'leader' ? [leader, followers[0]] : followers;
      await add(id, 'a');
      const old = list(id);
      const calls = [old.actions.add('unsent'), old.forget(), old.actions.add('late')];
      expect(await drive(sim, Promise.all(calls.map(outcomeOf)))).toEqual([
        'left',
        undefined,
        'left',
      ]);
      expect([old.status, old.pending, old.online]).toEqual(['closed', 0, []]);
      expect(await drive(sim, list(other).actions.add('b'), 3000)).toBe(2);
      expect(list(other).online).toHaveLength(mode === 'tabs' ? 1 : 2);
      expect(list(id)).not.toBe(old);
      expect(await add(id, 'c')).toBe(3);
      expect(old.value).toEqual(['a']);
      for (const each of sim.ids) list(sim.restart(each).id);
      await sim.run(15_000);
      expect(list(id).value).toEqual(['a', 'b', 'c']);
    },
  );

  test('R26: an idle state can be reopened, even if nobody heard it close', async () => {
    const { sim, list, add, followers } = await room(mode);
    const [id] = followers;
    await add(id, 'a');
    await sim.run(1000);
    new Wiretap(sim).drop = ({ message }) => message.type === 'closed';
    void list(id).forget();
    await drive(sim, list(id).ready(), 5000);
    expect([list(id).value, codesOf(sim, id, 'fault')]).toEqual([['a'], []]);
  });

  test('R26: on every member ends the state', async () => {
    const { sim, list, add } = await room(mode);
    await add('n2', 'secret');
    await drive(sim, Promise.all(sim.ids.map((id) => list(id).forget())));
    if (mode !== 'tabs')
      for (const id of sim.ids) expect(storedText(sim, id)).not.toContain('secret');
    sim.ids.map(list);
    expect(await add('n2', 'first')).toBe(1);
  });
});

test('R26: a second forget() does not delete a state that has been reopened', async () => {
  const { sim, list, add } = await room('devices', { nodes: 1 });
  const old = list('n1');
  await drive(sim, old.forget());
  await add('n1', 'kept');
  await drive(sim, old.forget());
  expect(storedText(sim, 'n1')).toContain('kept');
});

test('R26: forget() reports a failure, and can be called again', async () => {
  const { sim, list, add } = await room('devices', { nodes: 1 });
  await add('n1', 'secret');
  const replica = list('n1');
  sim.store('n1').fail('write');
  expect(await drive(sim, outcomeOf(replica.forget()))).toBe('storage-failed');
  sim.store('n1').fail(null);
  await drive(sim, replica.forget());
  expect(storedText(sim, 'n1')).not.toContain('secret');
});

test('R6, R26: a voter that has forgotten the state does not vote as its former self', async () => {
  const { sim, list, add, leader, followers } = await room('quorum');
  const [forgetful, behind] = followers;
  const wire = new Wiretap(sim);
  wire.drop = ({ to }) => to === behind;
  await add(leader, 'committed');
  sim.crash(leader);
  await drive(sim, list(forgetful).forget());
  wire.drop = null;
  expect(await drive(sim, outcomeOf(list(forgetful).actions.add('early')))).toBe('timeout');
  list(sim.restart(leader).id);
  await healTo(sim, ['committed']);
});

describe('persist: false', () => {
  const open = (sim: Simulation) =>
    replicated(sim.node('n1'), 'list', [] as string[], {
      persist: false,
      actions: { add: (list, item: string) => list.push(item) },
    });

  test('R26: saves nothing, and deletes what was saved', async () => {
    const { sim, add } = await room('devices', { nodes: 1 });
    await add('n1', 'secret 1');
    expect(() => open(sim)).toThrow('already open with persist: true');
    sim.restart('n1');
    expect(await drive(sim, open(sim).actions.add('secret 2'))).toBe(1);
    await sim.run(15_000);
    expect(storedText(sim, 'n1')).not.toContain('secret');
  });

  test.each(['tabs', 'quorum'] as const)('R26: is refused in %s mode', (mode) => {
    expect(() => open(simulateMode(mode))).toThrow(
      expect.objectContaining({ code: 'unsupported' }),
    );
  });
});
