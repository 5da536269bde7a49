// @ts-check
// The longest read of `preview` during a burst of calls, for several shapes of state.
import { simulate } from '@doyen/core/testing';
import { replicated } from '@doyen/room/replicated';
import { row, table } from '../statistics.mjs';
import { cpuMs } from './ratios.mjs';
import { cardOf, listOf, pointOf } from './room-board.mjs';

/** @typedef {[name: string, initial: object, action: (state: any, at: number) => unknown]} Shape */

/** @param {import('./ratios.mjs').Options} options */
export async function run({ isSmoke }) {
  const counts = isSmoke ? [10] : [1000, 4000, MAX_PENDING_CALLS];
  console.log(
    '\n### CPU ms for one read of `preview`: the first, and one that runs all calls again\n',
  );
  table(['Each call', ...counts.map((count) => `${count} calls`)], []);

  for (const shape of shapesOf(isSmoke ? 10 : 10_000)) {
    const cells = [];
    for (const count of counts) cells.push(await measure(shape, count));
    row([shape[0], ...cells]);
  }
}

/**
 * @param {number} size - How many entries a state has that does not start empty.
 * @returns {Shape[]}
 */
function shapesOf(size) {
  /** @type {(cards: Record<string, object>, at: number) => unknown} */
  const add = (cards, at) => Object.assign(cards, Object.fromEntries([cardOf(at)]));
  const cards = Object.fromEntries(listOf(size, cardOf));
  const list = Object.values(cards);
  return [
    ['adds a card to a record', { cards: {} }, (state, at) => add(state.cards, at)],
    ['adds a card to the root', {}, add],
    ['adds to a nested record', { a: { b: { c: {} } } }, ({ a }, at) => add(a.b.c, at)],
    [`moves one of ${size} cards`, cards, (state, at) => (state[`card-${at % size}`].y += 1)],
    [`deletes one of ${size} cards`, cards, (state, at) => delete state[`card-${at}`]],
    ['appends to a list', [], (state, at) => state.push(cardOf(at)[1])],
    [`appends to ${10 * size} points`, listOf(10 * size, pointOf), (all) => all.push([0, 0])],
    ['prepends to a list', [], (state, at) => state.unshift(cardOf(at)[1])],
    [`edits one of ${size} items`, list, (state, at) => (state[at % size].y += 1)],
    ['appends to a list in a list', [{ id: 'a', cards: [] }], ([it], at) => it.cards.push(at)],
    ['adds to a record in a list', [{ id: 'a', cards: {} }], ([it], at) => add(it.cards, at)],
  ];
}

/**
 * @param {Shape} shape
 * @param {number} count
 */
async function measure([, initial, action], count) {
  const sim = simulate({ seed: 1 });
  const actions = {
    /** @type {(state: object, at: number) => void} */
    act: (state, at) => void action(state, at),
  };
  const guest = sim.ids.map((id) => replicated(sim.node(id), 'board', initial, { actions })).at(-1);
  if (!guest) throw new Error('The simulation has no nodes.');
  await sim.runUntil(() => guest.isReady);

  // The next read cannot keep the first one's run once a call has been abandoned.
  const controller = new AbortController();
  const calls = listOf(count, (at) =>
    guest.actions.act(at, at ? {} : { signal: controller.signal }),
  );
  void Promise.allSettled(calls);
  const firstMs = await cpuMs(() => guest.preview);
  controller.abort();
  const laterMs = await cpuMs(() => guest.preview);
  return `${firstMs.toFixed(0)}; ${laterMs.toFixed(0)}`;
}

const MAX_PENDING_CALLS = 10_000;
