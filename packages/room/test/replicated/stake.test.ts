import { expect, test } from 'vitest';
import { type ActionContext, replicated } from '../../src/replicated/index.ts';
import { drive, listOn, room, simulateMode } from './room.ts';
import { addMany, heal, healTo, range, split } from './story.ts';

const DAY_MS = 86_400_000;

/** People who visit a room, which notes the calls that were replayed. */
function visits() {
  const sim = simulateMode('devices', { nodes: 0 });
  const app = (id: string) =>
    replicated(sim.node(id), 'app', [] as string[], {
      actions: {
        act: (replays, _: undefined, call: ActionContext) =>
          void (call.isReplay && replays.push(call.from.id)),
      },
      // Its first run changes nothing, so a merge would otherwise skip it (R34b).
      overwrite: ['act'],
    });
  return {
    sim,
    app,
    async open(...ids: string[]) {
      for (const id of ids) {
        await drive(sim, app((sim.ids.includes(id) ? sim.restart(id) : sim.add(id)).id).ready());
        await sim.run(5000);
      }
    },
    async close(...ids: string[]) {
      for (const id of ids) {
        sim.leave(id);
        await sim.run(1000);
      }
    },
    act: (id: string, count: number) =>
      drive(sim, Promise.all(range(count).map(() => app(id).actions.act()))),
  };
}

test.each([
  ['four devices with 100 calls', ['ann', 'bob', 'cat', 'dan']],
  ['the owner alone with 100 calls', ['ann']],
])('R12, R24: %s continue, and stop waiting for a guest who left last', async (_, team) => {
  const { sim, app, open, close, act } = visits();
  await open('ann', 'guest');
  await close('ann');
  await act('guest', 1);
  await close('guest');
  const statuses: string[] = [];
  for (const _ of range(5)) {
    await sim.run(DAY_MS);
    await open(...team);
    await act('ann', 20);
    statuses.push(app('ann').status);
    await close(...team.toReversed());
  }
  const first = team.length > 1 ? 'connected' : 'provisional';
  expect(statuses).toEqual([first, ...Array(4).fill('connected')]);
  await open(...team, 'guest');
  expect(app('ann').value).toEqual(['guest']);
});

test('R12: a lone host with 500 calls continues against two newcomers with 5', async () => {
  const { app, open, close, act } = visits();
  await open('host');
  await act('host', 500);
  await close('host');
  await open('ann', 'bob');
  await act('ann', 5);
  await open('host');
  expect(app('host').value).toEqual(Array(5).fill('ann'));
});

test.each([
  ['a guest', 'n4'],
  ['the host, with all of them in flight', 'n1'],
])('R12: three devices with 10 calls continue against 20 of %s', async (_, phone) => {
  const { sim } = await room('devices', { nodes: 4 });
  sim.net.partition([[phone]]);
  const offline = await addMany(sim, phone, 20);
  const online = await addMany(sim, 'n2', 10);
  await healTo(sim, [...online, ...offline]);
});

test('R24: a member that is cut off again is provisional again', async () => {
  const { sim } = await room('devices');
  for (const _ of range(2)) {
    await split(sim, ['n3']);
    expect(listOn(sim, 'n3').status).toBe('provisional');
    await heal(sim);
    expect(listOn(sim, 'n3').status).toBe('connected');
  }
});

test('R24: an idle room stops being provisional after a day', async () => {
  const { sim, app, open, close } = visits();
  await open('ann', 'guest');
  sim.crash('guest');
  await sim.run(40_000);
  await close('ann');
  await sim.run(DAY_MS - 120_000);
  await open('ann');
  expect(app('ann').status).toBe('provisional');
  await sim.run(120_000);
  expect(app('ann').status).toBe('connected');
});

test('R12: calls that a team has only replayed do not outweigh their author', async () => {
  const { app, open, close, act } = visits();
  const team = ['cat', 'dan', 'eve'];
  await open('ann', 'bob');
  await close('bob');
  await act('ann', 40);
  await open('bob');
  await close('bob');
  await act('ann', 60);
  await close('ann');
  await open(...team);
  await act('cat', 15);
  await open('bob');
  await open('ann');
  expect(new Set(app('ann').value)).toEqual(new Set(['cat']));
});

test('R12: calls that have failed are not at stake', async () => {
  const { sim, list, add } = await room('devices', { nodes: 2 });
  await split(sim, ['n2']);
  await add('n2', 'guest');
  await drive(sim, Promise.allSettled(range(25).map(() => list('n2').actions.claim('guest'))));
  const items = await addMany(sim, 'n1', 20);
  await healTo(sim, [...items, 'guest']);
});
