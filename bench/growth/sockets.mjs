// @ts-check
import { sharedSocket } from '@doyen/yjs';
import { docs, setupWSConnection } from '@y/websocket-server/utils';
import { WebsocketProvider } from 'y-websocket';
import * as Y from 'yjs';
import { listen, overMemory } from './pair.mjs';
import { cpuMs, printRatios, sizesOf } from './ratios.mjs';

/** @param {import('./ratios.mjs').Options} options */
export async function run(options) {
  const [{ server, url }, pair] = [await listen(), await overMemory()];
  server.on('connection', (socket, request) => setupWSConnection(socket, request));
  const classes = [pair.leader, pair.follower].map((node) => sharedSocket('y-websocket', { node }));

  const sizes = sizesOf(500, options);
  const cases = [
    ...sizes.map((count) => ({ count, text: 'a word ' })),
    { count: sizes[0], text: '語'.repeat(2000) },
  ];
  const comparisons = cases.map((edits) => ({
    name: `${edits.count} inserts of ${edits.text.length} characters`,
    bare: () => type(url, [globalThis.WebSocket, globalThis.WebSocket], edits),
    doyen: () => type(url, classes, edits),
  }));
  await printRatios('`sharedSocket()`, against a WebSocket each', comparisons, options);

  await pair.close();
  server.close();
  // Their timers would keep the process alive.
  for (const doc of docs.values()) doc.destroy();
}

/**
 * Returns the CPU time, including the server's, until the first page has the second one's edits.
 *
 * @param {string} url
 * @param {(typeof globalThis.WebSocket)[]} classes
 * @param {{ count: number, text: string }} edits
 */
async function type(url, classes, { count, text }) {
  const room = crypto.randomUUID();
  const [reader, author] = [new Y.Doc(), new Y.Doc()];
  const providers = classes.map((WebSocketPolyfill, index) => {
    const doc = index === 0 ? reader : author;
    return new WebsocketProvider(url, room, doc, { WebSocketPolyfill, disableBc: true });
  });
  await Promise.all(providers.map((each) => new Promise((resolve) => each.once('sync', resolve))));

  const hasAll = () => reader.getText().length === count * text.length;
  const arrival = new Promise((resolve) => reader.on('update', () => hasAll() && resolve(null)));
  const ms = await cpuMs(() => {
    for (let index = 0; index < count; index += 1) author.getText().insert(0, text);
    return arrival;
  });

  for (const provider of providers) {
    provider.destroy();
    provider.doc.destroy();
  }
  return ms;
}
