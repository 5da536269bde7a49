import { transform } from 'esbuild';
import { expect, test, vi } from 'vitest';
import { readSnippet } from '../../../../test-support/snippet.mjs';
import { type Actions, replicated } from '../../src/replicated/index.ts';
import { drive, simulateMode } from './room.ts';

const SEATS = { red: 'ann', blue: 'bob' };

/** Runs the guide's code on three simulated devices, and seats two of them. */
async function startGame(nodes = ['ann', 'bob', 'eve']) {
  const sim = simulateMode('devices', { nodes });
  const source = readSnippet('docs/guide/game.md', 'joinRoom(').replace(/^import .*/gm, '');
  const { code } = await transform(source, { loader: 'ts' });
  const body = `return (async () => { ${code}; return Object.assign(game, { isFree, roll }); })()`;
  const notices: string[] = [];
  const output = {
    set value(text: string) {
      if (text) notices.push(text);
    },
  };
  const document = { querySelector: () => output };
  const open = (user: string) => {
    const joinRoom = ({ initial, actions }: { initial: object; actions: Actions<object> }) =>
      replicated(sim.node(user), 'room', initial, { actions, user });
    return new Function('joinRoom', 'secretFromUrl', 'document', body)(joinRoom, vi.fn(), document);
  };
  const [ann, bob, eve] = await Promise.all(['ann', 'bob', 'eve'].map(open));
  await sim.run(10_000);
  await drive(sim, Promise.all([ann.actions.sit('red'), bob.actions.sit('blue')]));
  return { sim, ann, bob, eve, notices };
}

test('a roll shows its number immediately, and counts only for its player and turn', async () => {
  const { sim, ann, bob, eve, notices } = await startGame();
  for (const player of [ann, bob, ann, bob]) {
    void player.roll();
    const { preview } = player;
    await sim.run(1000);
    expect(eve.value).toEqual(preview);
  }
  expect(eve.value.turn).toBe(4);
  await expect(drive(sim, ann.actions.roll(2))).rejects.toThrow('Not your turn');
  await expect(drive(sim, eve.actions.roll(4))).rejects.toThrow('Not your turn');
  await drive(sim, bob.roll());
  expect(notices).toEqual(['Not your turn']);
});

// If the players make no move, the spectator's history is the longer one, and wins the merge.
test.each([
  { nodes: ['ann', 'bob', 'eve'], turn: 0 },
  { nodes: ['ann', 'bob', 'eve'], turn: 1 },
  { nodes: ['eve', 'ann', 'bob'], turn: 0 },
  { nodes: ['eve', 'ann', 'bob'], turn: 1 },
])('an offline spectator unseats nobody (host $nodes.0, $turn moves)', async ({ nodes, turn }) => {
  const { sim, ann, bob, eve, notices } = await startGame(nodes);
  sim.net.partition([['ann', 'bob'], ['eve']]);
  if (turn > 0) void ann.roll();
  // She also clicks while she has noticed the loss of only one player.
  const sit = () => eve.actions.sit(eve.isFree('red') ? 'red' : 'blue').catch(String);
  const clicks = [];
  for (let elapsed = 0; elapsed < 60_000; elapsed += 250) {
    clicks.push(sit());
    await sim.run(250);
  }
  sim.net.heal();
  await sim.run(30_000);
  expect(await Promise.all(clicks)).toContain('Error: Wait for the others');
  for (const { value } of [ann, bob, eve]) expect(value).toMatchObject({ seats: SEATS, turn });
  expect(notices).toEqual([]);
});

test.each(['leave', 'crash'] as const)("a player's seat can be taken after a %s", async (end) => {
  const { sim, bob, eve } = await startGame();
  await expect(drive(sim, eve.actions.sit('red'))).rejects.toThrow('Seat taken');
  void sim[end]('ann');
  await sim.run(20_000);
  expect([eve.isFree('red'), eve.isFree('blue')]).toEqual([true, false]);
  await drive(sim, Promise.all([eve.actions.sit('red'), eve.roll()]));
  await sim.run(1000);
  expect(bob.value).toMatchObject({ seats: { ...SEATS, red: 'eve' }, turn: 1 });
});
