// @ts-check
// Both tabs of growth/tabs.mjs, and their worker. The leader sends the items in each possible way.
import { expose, inWorker, shared, sharedFeed } from '@doyen/core/shared';

/** @typedef {(item: unknown) => void} Emit */

/** @type {unknown[]} */
let items = [];
const methods = {
  load(/** @type {unknown[]} */ next) {
    items = next;
  },
  all: () => items,
};

if (globalThis.document) Object.assign(globalThis, { bench: createBench() });
else expose(() => methods);

function createBench() {
  const channel = new BroadcastChannel('growth');
  const { page, worker, feed } = defineResources();

  let left = 0;
  /** @type {(() => void) | undefined} */
  let finish;
  const onItem = () => void (--left === 0 && finish?.());
  /** @param {number} count @param {() => unknown} start */
  const receive = (count, start) =>
    new Promise((resolve) => {
      [left, finish] = [count, () => resolve(undefined)];
      start();
    });

  channel.onmessage = ({ data }) => {
    if (data === 'whole') channel.postMessage(items);
    else if (data === 'each') for (const item of items) channel.postMessage(item);
    else onItem();
  };

  /** @type {Record<string, () => Promise<unknown>>} */
  const readers = {
    'bare whole': () => receive(1, () => channel.postMessage('whole')),
    'bare each': () => receive(items.length, () => channel.postMessage('each')),
    call: () => page.api.all(),
    'call in a worker': () => worker.api.all(),
    'published value': () => receive(1, () => page.api.publish()),
    'emit()': () => receive(items.length, () => page.api.send('emit')),
    topic: () => receive(items.length, () => page.api.send('topic')),
    feed: () => receive(items.length, () => feed.api.send()),
    async stream() {
      for await (const _ of page.api.each());
    },
  };

  return {
    async open() {
      page.subscribe(onItem);
      page.listen(onItem);
      feed.listen(onItem, { onGap: () => 0 });
      worker.subscribe(() => undefined);
      await Promise.all([page.api.all(), worker.api.all(), feed.api.send()]);
      if (!page.getSnapshot().isLeader) page.listen(onItem, { topic: 'items' });
    },
    openKeys,
    async load(/** @type {unknown[]} */ next) {
      methods.load(next);
      await Promise.all([page.api.load(next), worker.api.load(next)]);
    },
    async read(/** @type {string} */ reader, /** @type {number} */ count) {
      for (let turn = 0; turn < count; turn += 1) await readers[reader]?.();
    },
  };
}

/** Resolves once this many keys of one resource are ready. @param {number} length */
async function openKeys(length) {
  const resource = shared('keys', () => undefined);
  const opening = Array.from(
    { length },
    (_, key) =>
      new Promise((resolve) => {
        resource(String(key)).subscribe(({ status }) => status === 'ready' && resolve(undefined));
      }),
  );
  await Promise.all(opening);
}

function defineResources() {
  /** @param {import('@doyen/core/shared').SharedContext<unknown>} context */
  const openPage = ({ emit, publish, onTopic }) => {
    /** @type {Record<string, Emit>} */
    const emitters = { emit };
    onTopic((topic) => {
      emitters['topic'] = topic.emit;
    });
    return {
      ...methods,
      publish: () => publish({ items, id: Math.random() }),
      send(/** @type {string} */ way) {
        for (const item of items) emitters[way]?.(item);
      },
      async *each() {
        yield* items;
      },
    };
  };

  let cursor = 0;
  /** @param {import('@doyen/core/shared').FeedContext} context */
  const openFeed = ({ emit }) => ({
    send() {
      for (const item of items) emit(item, ++cursor);
    },
  });

  /** @type {() => typeof methods} */
  const openWorker = inWorker(() => new Worker('/growth.js', { type: 'module' }));
  return {
    page: shared('page', openPage, { initial: /** @type {unknown} */ (null) })('all'),
    worker: shared('worker', openWorker)('all'),
    feed: sharedFeed('feed', openFeed, { compare: (a, b) => Number(a) - Number(b) })('all'),
  };
}
