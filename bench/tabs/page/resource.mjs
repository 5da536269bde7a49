import { inWorker, shared } from '@doyen/core/shared';
import { expose, wrap } from 'comlink';
import { measureRate } from './rates.mjs';

const SCRIPT = '/resource-worker.js';
const methods = { echo: (value) => value };
const apis = new Map();

function define(name, factory) {
  const resource = shared(name, factory, { keyed: false, idempotent: ['echo'] });
  resource.subscribe(() => undefined);
  return resource.api;
}

/** The tab that holds a Web Lock serves. A shared worker only delivers each caller's port to it. */
async function withLock(name, createServer) {
  const broker = new SharedWorker('/broker.js', { type: 'module', name });
  const lock = await new Promise((resolve) => {
    navigator.locks.request(name, { ifAvailable: true }, (granted) => {
      resolve(granted);
      return new Promise(() => undefined);
    });
  });
  if (lock) broker.port.onmessage = createServer();
  const { port1, port2 } = new MessageChannel();
  broker.port.postMessage(port2, [port2]);
  return wrap(port1);
}

const setups = {
  page: (name) => define(name, () => methods),
  worker: (name) =>
    define(
      name,
      inWorker(() => new Worker(SCRIPT, { type: 'module', name: 'doyen' })),
    ),
  comlinkPage: (name) => withLock(name, () => (event) => expose(methods, event.data)),
  comlinkWorker: (name) =>
    withLock(name, () => {
      const worker = new Worker(SCRIPT, { type: 'module' });
      return ({ data: port }) => worker.postMessage(null, [port]);
    }),
  sharedWorker: () => wrap(new SharedWorker(SCRIPT, { type: 'module' }).port),
};

globalThis.bench = {
  async open(setup, name = setup) {
    apis.set(name, await setups[setup](name));
    await apis.get(name).echo(0);
  },
  async timeOpen(setup, name) {
    const startedAt = performance.now();
    await this.open(setup, name);
    return performance.now() - startedAt;
  },
  callRate: (name, ...args) => measureRate(apis.get(name).echo, ...args),
  async timeRows(name, count) {
    const startedAt = performance.now();
    for (let turn = 0; turn < count; turn += 1) await apis.get(name).rows();
    return (performance.now() - startedAt) / count;
  },
};
