// The calls that a closing page leaves queued behind a step that cannot commit without it.
import { expect, test } from 'vitest';
import type { SimPlatform } from '../../../core/src/testing/simulator/sim-platform.ts';
import { type ActionContext, replicated } from '../../src/replicated/index.ts';
import { drive, simulateMode } from './room.ts';
import { outcomeOf } from './story.ts';

const initial = { list: [] as string[], savedAt: 0 };
const actions = {
  /** As replays, these calls would conflict with each other. */
  add(draft: typeof initial, item: string, call: ActionContext) {
    draft.list.push(item);
    draft.savedAt = call.now;
  },
};

test.each([
  ['the host of a pair', 2, true],
  ['the guest of a pair', 2, false],
  ['the host of three', 3, true],
  ['a guest of three', 3, false],
])('R38i: the others run each last call of %s once', async (_, nodes, isHost) => {
  const sim = simulateMode('devices', { nodes });
  const page = (id: string) => replicated(sim.node(id), 'list', initial, { actions });
  const rollbacks: string[] = [];
  for (const id of sim.ids) page(id).addEventListener('rollback', () => rollbacks.push(id));
  await drive(sim, Promise.all(sim.ids.map((id) => page(id).ready())));
  // A real link keeps the order of messages, so the goodbye comes last.
  sim.net.latency([10, 10]);
  await sim.run(3000);

  const id = sim.ids.find((each) => sim.node(each).leadership.isSelf === isHost) as string;
  const others = sim.ids.filter((each) => each !== id);
  void outcomeOf(page(id).actions.add('a'));
  await sim.run(1);
  for (const item of 'bc') void outcomeOf(page(id).actions.add(item));
  (sim.node(id).engine.platform as SimPlatform).lifecycle('pagehide');
  // The simulator's checks expect every departure to go through leave().
  void sim.node(id).leave();
  await sim.run(15_000);
  for (const other of others) expect(page(other).value.list).toEqual([...'abc']);

  const next = page(sim.restart(id).id);
  await sim.run(15_000);
  expect([next.value.list, next.pending, rollbacks]).toEqual([[...'abc'], 0, []]);
});
