import { afterEach, describe, expect, test, vi } from 'vitest';
import { replicated } from '../../src/replicated/index.ts';
import { drive, MODES, type Mode, simulateMode } from './room.ts';

afterEach(() => vi.restoreAllMocks());

type Auction = { price: number; bids?: number[] };
const NEW = { price: 0, bids: [] };
const MISSING = [expect.stringMatching(/lacks "bids".*pass version: 1\./)];
const actions = {
  reduce: (draft: Auction) => ({ ...draft, price: draft.price + 1 }),
  read: (draft: Auction) => draft,
  quote: () => ({ total: 1 }),
  swap: (draft: Auction) => ({ price: draft.price++ }),
  close: (draft: Auction) => delete draft.bids,
};

async function setUp(mode: Mode, options = {}) {
  const sim = simulateMode(mode, { nodes: 4, ...options });
  const open = (id: string, initial: Auction = { price: 5 }, version = 0) =>
    replicated(sim.node(id), 'auction', initial, { actions, version });
  await drive(sim, Promise.all(['n1', 'n2', 'n3'].map((id) => open(id).ready())));
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  const warnings = () => warn.mock.calls.flat().filter((text) => /lacks|returned/.test(text));
  return { sim, open, warnings };
}

describe.each(MODES)('%s', (mode) => {
  test('R14a: a higher version adds new fields, and an action may delete them', async () => {
    const { sim, open, warnings } = await setUp(mode);
    const state = open('n2', NEW, 1);
    await drive(sim, state.ready());
    expect(state.value).toEqual({ price: 5, bids: [] });
    await drive(sim, state.actions.close());
    expect(warnings()).toEqual([]);
  });

  test("R14b: names a missing field before it shows a peer's state", async () => {
    const { sim, open, warnings } = await setUp(mode);
    const state = open('n4', NEW);
    const logged = new Promise((resolve) =>
      state.subscribe(({ bids }) => bids ?? resolve(warnings())),
    );
    expect(await drive(sim, logged)).toEqual(MISSING);
  });

  test('R14b: names it once in a hot reload', async () => {
    const { open, warnings } = await setUp(mode);
    open('n1', NEW);
    open('n1', NEW);
    expect(warnings()).toEqual(MISSING);
  });

  test.each(['n1', 'n2'])('R9d: warns %s once about a reducer, and not about reads', async (id) => {
    const { sim, open, warnings } = await setUp(mode);
    for (const name of ['read', 'quote', 'swap', 'reduce', 'reduce'] as const)
      await drive<unknown>(sim, open(id).actions[name]());
    expect(warnings()).toEqual([expect.stringContaining('auction.reduce() returned a new state')]);
  });
});

test('R14b: names a missing field before it shows a saved copy', async () => {
  const { sim, open, warnings } = await setUp('devices', { store: true });
  await drive(sim, open('n2').actions.swap());
  sim.crash('n2');
  sim.restart('n2');
  const state = open('n2', NEW);
  state.openAsRoom({ isPublic: true, hasServer: false });
  const logged = new Promise((resolve) =>
    state.subscribe(({ bids }) => bids ?? resolve([state.isReady, warnings()])),
  );
  expect(await drive(sim, logged)).toEqual([false, MISSING]);
});

test.each([
  [{ a: 1 }, { a: 1, b: 2 }, 1],
  [['a'], ['b', 'a'], 1],
  [[['a', 'b']], ['a', 'b'], 0],
])('R9d: the state %j and the result %j cause %i warnings', async (initial, result, count) => {
  const { sim, warnings } = await setUp('tabs');
  const state = replicated(sim.node('n1'), 'other', initial, { actions: { run: () => result } });
  await drive(
    sim,
    state.ready().then(() => state.actions.run()),
  );
  expect(warnings()).toHaveLength(count);
});

test('R14a: an array carries over as it is', async () => {
  const sim = simulateMode('tabs');
  await drive(sim, replicated(sim.node('n1'), 'list', [1], { actions: {} }).ready());
  const list = replicated(sim.node('n1'), 'list', [2, 3], { actions: {}, version: 1 });
  await drive(sim, list.ready());
  expect(list.value).toEqual([1]);
});
