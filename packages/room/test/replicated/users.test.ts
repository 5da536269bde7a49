import { describe, expect, test } from 'vitest';
import { replicated } from '../../src/replicated/index.ts';
import { drive, simulateMode } from './room.ts';

function sharedComputer() {
  const sim = simulateMode('devices', { nodes: 0 });
  const open = (id: string, user: string | undefined) =>
    replicated(
      sim.ids.includes(id) ? sim.node(id) : sim.add(id, { device: 'pc' }),
      'list',
      [] as string[],
      {
        ...(user && { user }),
        actions: { add: (items, item: string) => items.push(item) },
      },
    );
  /** Opens a page that adds its own id, and returns what it then sees. */
  const visit = async (id: string, user: string | undefined) => {
    await drive(sim, open(id, user).actions.add(id));
    await sim.run(1000);
    return open(id, user).value;
  };
  return { sim, open, visit };
}

describe.each([
  ['ada', 'eve'],
  ['ada', undefined],
  [undefined, 'eve'],
])('the users %s and %s on one device', (first, second) => {
  test('R27a: each resumes and forgets only their own copy', async () => {
    const { sim, open, visit } = sharedComputer();
    await visit('a', first);
    sim.crash('a');
    expect(await visit('b', second)).toEqual(['b']);
    await drive(sim, open('b', second).forget());
    sim.crash('b');
    expect(await visit('c', first)).toEqual(['a', 'c']);
  });

  test("R27a: a running page does not inherit the calls of the other's stopped page", async () => {
    const { sim, open, visit } = sharedComputer();
    open('a', first);
    open('b', second);
    sim.net.partition([['a'], ['b']]);
    await visit('a', first);
    await visit('b', second);
    sim.crash('b');
    expect(await visit('a', first)).toEqual(['a', 'a']);
  });

  test('R27a: a state that is being saved cannot change hands', async () => {
    const { open, visit } = sharedComputer();
    await visit('a', first);
    expect(() => open('a', second)).toThrow(/"list" is already open for another user/);
    expect(await visit('a', first)).toEqual(['a', 'a']);
  });
});
