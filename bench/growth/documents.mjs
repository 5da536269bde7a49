// @ts-check
import { setImmediate as nextTask } from 'node:timers/promises';
import { autosave, doyenProvider, mergeSave } from '@doyen/yjs';
import * as Y from 'yjs';
import { overMemory } from './pair.mjs';
import { cpuMs, printRatios, sizesOf } from './ratios.mjs';

/** @typedef {import('./ratios.mjs').Options} Options */
/** @typedef {import('./ratios.mjs').Comparison} Comparison */
/** @typedef {(doc: Y.Doc, index: number) => void} Edit */

/** @param {Options} options */
export async function run(options) {
  await printRatios('`mergeSave()`, against encoding the document', requests(options), options);

  const pair = await overMemory();
  const title = 'Transactions in one task, against bare Yjs';
  await printRatios(title, bursts(pair, options), options);
  await pair.close();
}

/** @type {Edit} */
const prepend = (doc) => doc.getText('text').insert(0, 'a word ');
/** @type {Edit} */
const setCell = (doc, index) => void doc.getMap('cells').set(`row ${index}`, { total: index });
/** @type {Edit} */
const deleteScattered = (doc, index) => doc.getMap('cells').delete(`row ${2 * index}`);

/**
 * @param {Options} options
 * @returns {AsyncGenerator<Comparison>}
 */
async function* requests(options) {
  const sizes = sizesOf(12_000, options);
  const documents = [
    ...sizes.map((count) => ({ shape: 'text', doc: edited(new Y.Doc(), prepend, count) })),
    { shape: 'cells', doc: edited(new Y.Doc(), setCell, sizes[0]) },
  ];

  for (const { shape, doc } of documents) {
    const stored = Y.encodeStateAsUpdate(doc);
    const { poll, save } = await requestsOf(doc, stored);
    const name = `${Math.round(stored.length / 1000)} kB of ${shape}`;
    const bare = () => cpuMs(() => Y.encodeStateAsUpdate(doc));
    /** @param {Uint8Array} before @param {Uint8Array} body */
    const merging = (before, body) => () => cpuMs(() => mergeSave(before, body));

    yield { name: `idle poll, ${name}`, bare, doyen: merging(stored, poll) };
    const newer = Y.encodeStateAsUpdate(doc);
    yield { name: `poll that finds an edit, ${name}`, bare, doyen: merging(newer, poll) };
    yield { name: `keystroke, ${name}`, bare, doyen: merging(stored, save) };
  }
}

/**
 * Records what `autosave()` sends when it has nothing to save, and after it has typed a word.
 *
 * @param {Y.Doc} doc
 * @param {Uint8Array} stored
 */
async function requestsOf(doc, stored) {
  const pair = await overMemory();
  const { saving, bodies } = await openSaved(pair, doc, stored);
  prepend(doc, 0);
  await saving.flush();
  saving.destroy();
  await pair.close();

  const [poll, save] = /** @type {[Uint8Array, Uint8Array]} */ (bodies);
  return { poll, save };
}

/**
 * @param {import('./pair.mjs').Pair} pair
 * @param {Options} options
 * @returns {Generator<Comparison>}
 */
function* bursts(pair, options) {
  const sizes = sizesOf(2000, options);
  const cases = [
    ...sizes.map((count) => ({ what: 'inserts', edit: prepend, count })),
    { what: 'cells', edit: setCell, count: sizes[0] },
  ];

  for (const { what, edit, count } of cases) {
    yield {
      name: `${count} ${what}, \`doyenProvider()\` with a peer`,
      bare: () => mirror(edit, count),
      doyen: () => sync(pair, edit, count),
    };
  }

  for (const count of sizes) {
    yield {
      name: `${count} scattered deletions, \`autosave()\``,
      bare: () => {
        const doc = longTable(count);
        doc.on('update', () => undefined);
        return cpuMs(() => edited(doc, deleteScattered, count));
      },
      doyen: () => deleteSaved(pair, count),
    };
  }
}

/** @param {Edit} edit @param {number} count */
function mirror(edit, count) {
  const [doc, peer] = [new Y.Doc(), new Y.Doc()];
  doc.on('update', (update) => Y.applyUpdate(peer, update));
  return cpuMs(() => edited(doc, edit, count));
}

/** @param {import('./pair.mjs').Pair} pair @param {Edit} edit @param {number} count */
async function sync({ leader, follower }, edit, count) {
  const [doc, peer, room] = [new Y.Doc(), new Y.Doc(), crypto.randomUUID()];
  doyenProvider(doc, { node: leader, room });
  doyenProvider(peer, { node: follower, room });
  const arrival = () => new Promise((resolve) => peer.once('update', resolve));
  prepend(doc, 0);
  await arrival();

  const ms = await cpuMs(() => Promise.all([arrival(), edited(doc, edit, count)]));
  doc.destroy();
  peer.destroy();
  return ms;
}

/** @param {import('./pair.mjs').Pair} pair @param {number} count */
async function deleteSaved(pair, count) {
  const doc = longTable(count);
  const { saving } = await openSaved(pair, doc, Y.encodeStateAsUpdate(doc));
  const ms = await cpuMs(() => Promise.all([edited(doc, deleteScattered, count), nextTask()]));
  await saving.flush();
  doc.destroy();
  return ms;
}

/** @param {import('./pair.mjs').Pair} pair @param {Y.Doc} doc @param {Uint8Array} stored */
async function openSaved({ leader }, doc, stored) {
  /** @type {Uint8Array[]} */
  const bodies = [];
  const saving = autosave(doyenProvider(doc, { node: leader, room: crypto.randomUUID() }), {
    url: '/documents',
    async fetch(_url, init) {
      const body = /** @type {Uint8Array} */ (init.body);
      bodies.push(body);
      return new Response(mergeSave(stored, body)?.reply);
    },
  });
  await saving.whenLoaded();
  return { saving, bodies };
}

/** @param {number} pairCount */
function longTable(pairCount) {
  const doc = new Y.Doc();
  return doc.transact(() => edited(doc, setCell, 2 * pairCount));
}

/** @param {Y.Doc} doc @param {Edit} edit @param {number} count */
function edited(doc, edit, count) {
  for (let index = 0; index < count; index += 1) edit(doc, index);
  return doc;
}
