import { service } from '@doyen/core/service';
import { join } from '@doyen/core/tabs';
import { expose, wrap } from 'comlink';
import { Tab } from 'tab-election';
import { INPUT, measureRate } from './rates.mjs';

const me = crypto.randomUUID();
const methods = { echo: (value) => value, who: () => me };
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/**
 * Sets up each RPC library, with the first tab as the server. Each returns a function that calls a
 * method by name.
 */
const ways = {
  async doyen(name) {
    const node = await join({ cluster: name });
    const remote = service(node, 'bench', () => methods);
    return (method, input) => remote[method](input);
  },

  'tab-election'(name) {
    const tab = new Tab(name);
    tab.waitForLeadership(() => methods);
    return (method, input) => tab.call(method, input);
  },

  /** A minimal RPC that only correlates responses. */
  channel(name, isFirst) {
    const channel = new BroadcastChannel(name);
    const waiting = new Map();
    let count = 0;
    channel.onmessage = ({ data: { id, method, value } }) => {
      if (isFirst) channel.postMessage({ id, value: methods[method](value) });
      else {
        waiting.get(id)?.(value);
        waiting.delete(id);
      }
    };
    return (method, value) =>
      new Promise((resolve) => {
        count += 1;
        waiting.set(count, resolve);
        channel.postMessage({ id: count, method, value });
      });
  },

  /** A shared worker transfers the port between tabs but is not involved in calls. */
  async comlink(name, isFirst) {
    const broker = new SharedWorker('/broker.js', { type: 'module', name });
    if (isFirst) {
      broker.port.onmessage = ({ data: port }) => expose(methods, port);
      return null;
    }
    const { port1, port2 } = new MessageChannel();
    broker.port.postMessage(port2, [port2]);
    const remote = wrap(port1);
    return (method, input) => remote[method](input);
  },
};

const { way, cluster, isFirst } = Object.fromEntries(new URLSearchParams(location.search));
const call = await ways[way](cluster, isFirst === 'true');

/** Returns the latencies of `count` sequential calls, in milliseconds. */
globalThis.measureCalls = async (count, pauseMs = 0) => {
  const times = [];
  for (let done = 0; done < count; done += 1) {
    if (pauseMs > 0) await sleep(pauseMs);
    const begun = performance.now();
    await call('echo', INPUT);
    times.push(performance.now() - begun);
  }
  return times;
};

globalThis.measureRate = (...args) => measureRate((value) => call('echo', value), ...args);

globalThis.askWho = () => call('who');

/** Polls until a tab other than `leader` responds. Calls to the old leader may never settle. */
globalThis.untilOther = (leader) =>
  new Promise((resolve) => {
    const timer = setInterval(async () => {
      const answer = await call('who').catch(() => leader);
      if (answer === leader) return;
      clearInterval(timer);
      resolve(answer);
    }, 5);
  });

void globalThis.report('entered');
