// @ts-check
// The longest read of `preview` during a burst of calls, for several shapes of state.
import { setTimeout } from 'node:timers/promises';
import { join, memory } from '@doyen/core';
import { replicated } from '@doyen/room/replicated';
import { row, table } from '../statistics.mjs';
import { cardOf, listOf, pointOf } from './room-board.mjs';

/** @typedef {[name: string, initial: object, action: (state: any, at: number) => unknown]} Shape */

/** @param {import('./ratios.mjs').Options} options */
export async function run({ isSmoke }) {
  const counts = isSmoke ? [10] : [400, 4000];
  console.log(
    '\n### ms for the longest read of `preview` in a burst, and until it has every call\n',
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
  let lastShown = -1;
  const actions = {
    /** @type {(state: object, at: number, call: { isPreview: boolean }) => void} */
    act(state, at, { isPreview }) {
      action(state, at);
      if (isPreview) lastShown = at;
    },
  };
  // The simulator's clock stands still during a read, which therefore would never pause.
  const cluster = crypto.randomUUID();
  const host = await join({ cluster, transport: memory() });
  const node = await join({ cluster, transport: memory(), candidate: false });
  replicated(host, 'board', initial, { actions });
  const guest = replicated(node, 'board', initial, { actions });
  await guest.ready();
  // Without a host, every call stays pending, and only the preview does any work.
  await host.leave();

  void Promise.allSettled(listOf(count, (at) => guest.actions.act(at)));
  const startedAt = performance.now();
  let longestMs = 0;
  while (lastShown < count - 1 && guest.pending > 0) {
    const readAt = performance.now();
    void guest.preview;
    longestMs = Math.max(longestMs, performance.now() - readAt);
    await setTimeout();
  }
  const totalMs = performance.now() - startedAt;
  await node.leave();
  return `${longestMs.toFixed(0)}; ${lastShown < count - 1 ? 'never' : totalMs.toFixed(0)}`;
}
