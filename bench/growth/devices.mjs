// @ts-check
import { once } from 'node:events';
import { service } from '@doyen/core/service';
import { datasets } from './data.mjs';
import { bareSockets, overMemory, overWebSocket } from './pair.mjs';
import { cpuMs, printRatios } from './ratios.mjs';

/** @typedef {import('./ratios.mjs').Options} Options */

/** @param {Options} options */
export async function run(options) {
  const sockets = await bareSockets();
  const transports = { 'websocket()': overWebSocket, 'memory()': overMemory };
  for (const [name, open] of Object.entries(transports)) {
    const pair = await open();
    const title = `Over \`${name}\`, against JSON over a WebSocket`;
    await printRatios(title, comparisons(pair, sockets, options), options);
    await pair.close();
  }
  sockets.close();
}

/**
 * @param {import('./pair.mjs').Pair} pair
 * @param {Awaited<ReturnType<typeof bareSockets>>} sockets
 * @param {Options} options
 * @returns {Generator<import('./ratios.mjs').Comparison>}
 */
function* comparisons({ leader, follower }, { client, server }, options) {
  /** @type {unknown[]} */
  let current = [];
  const factory = () => ({
    all: () => current,
    async *each() {
      yield* current;
    },
  });
  service(leader, 'data', factory);
  const api = service(follower, 'data', factory);

  /** @param {unknown[]} values */
  const bare = (values) => () =>
    cpuMs(async () => {
      const { onItem, done } = countTo(values.length);
      client.on('message', (data) => onItem(JSON.parse(String(data))));
      client.send('read');
      await once(server, 'message');
      for (const value of values) server.send(JSON.stringify(value));
      await done;
      client.removeAllListeners('message');
    });

  for (const { name, items } of datasets(options)) {
    current = items;
    yield { name: `call, ${name}`, bare: bare([items]), doyen: () => cpuMs(() => api.all()) };

    const stream = async () => {
      for await (const _ of api.each());
    };
    yield { name: `stream, ${name}`, bare: bare(items), doyen: () => cpuMs(stream) };

    const broadcast = async () => {
      const { onItem, done } = countTo(items.length);
      const listening = new AbortController();
      follower
        .channel('data')
        .addEventListener('message', ({ data }) => onItem(JSON.parse(String(Buffer.from(data)))), {
          signal: listening.signal,
        });
      for (const item of items) leader.channel('data').broadcast(Buffer.from(JSON.stringify(item)));
      await done;
      listening.abort();
    };
    yield { name: `channel, ${name}`, bare: bare(items), doyen: () => cpuMs(broadcast) };
  }
}

/** @param {number} total */
function countTo(total) {
  let count = 0;
  /** @type {(item: unknown) => void} */
  let onItem = () => undefined;
  const done = new Promise((resolve) => {
    onItem = (item) => ++count === total && resolve(item);
  });
  return { onItem, done };
}
