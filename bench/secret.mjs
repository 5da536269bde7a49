import { createSignalingServer } from '@doyen/signaling/node';
import { createSecret, webrtc } from '@doyen/webrtc';
import wrtc from '@roamhq/wrtc';
import { WebSocket } from 'ws';
import { spread, table } from './statistics.mjs';

const LINK_LIMIT_MS = 30_000;

/** Measures the overhead of `webrtc({ secret })`. */
export async function run({ isSmoke }) {
  await compareLinks(isSmoke ? 1 : 200);
}

/** The variants alternate, so changes in system load affect both. */
async function compareLinks(pairs) {
  const server = createSignalingServer({ limits: { joinsPerIpPerMin: 100_000 } });
  const { port } = await server.listen();
  const signaling = `ws://127.0.0.1:${port}/v1`;
  const kinds = [
    { name: 'without a secret', links: [], options: () => ({}) },
    { name: 'with a secret', links: [], options: () => ({ secret: createSecret() }) },
  ];
  // The first link of each kind also warms up its code, and does not count.
  for (let turn = 0; turn <= pairs; turn += 1)
    for (const { links, options } of turn % 2 ? kinds : kinds.toReversed()) {
      const link = await measure({ signaling, ...options() }, `pair-${turn}`);
      if (turn > 0) links.push(link);
    }
  await server.close({ spreadMs: 0 });
  console.log(`Two nodes in one process; medians (min–max) of ${pairs} links each, alternating.\n`);
  table(
    ['', 'from start to an open link, ms', 'signals per link', 'offer bytes', 'bytes per link'],
    kinds.map(({ name, links }) => [name, ...columnsOf(links)]),
  );
}

function columnsOf(links) {
  const signals = links.map(({ sent }) => sent.filter(isSignal));
  const sizes = [
    signals.map(({ length }) => length),
    // The number of candidate signals varies, but the first signal is always the offer.
    signals.map(([offer]) => sizeOf([offer])),
    links.map(({ sent, received }) => sizeOf([...sent, ...received])),
  ];
  const times = links.map(({ ms }) => ms);
  return [spread(times, 1), ...sizes.map((values) => spread(values))];
}

const isSignal = (text) => text.includes('"type":"signal"');
const sizeOf = (texts) => texts.reduce((sum, text) => sum + Buffer.byteLength(text), 0);

/** Connects two nodes and returns the elapsed time and their signaling traffic. */
async function measure(options, cluster) {
  const traffic = { sent: [], received: [] };
  const started = performance.now();
  const ends = ['a', 'b'].map((id) => start({ ...options, ...watched(traffic) }, cluster, id));
  await Promise.all(ends.map(({ linked }) => linked));
  const ms = performance.now() - started;
  await Promise.all(ends.map(({ transport }) => transport.close()));
  return { ms, ...traffic };
}

function start(options, cluster, id) {
  const transport = webrtc({ rtc: wrtc, ...options });
  const linked = new Promise((resolve, reject) => {
    const limit = setTimeout(() => reject(new Error('No link.')), LINK_LIMIT_MS);
    const linkUp = () => {
      clearTimeout(limit);
      resolve();
    };
    const ignore = () => undefined;
    const fault = (code, message) => reject(new Error(`${code}: ${message}`));
    const others = { linkDown: ignore, message: ignore, hint: ignore, discovery: ignore };
    const { signal } = new AbortController();
    const handler = { linkUp, fault, lifecycle: ignore, ...others };
    transport.start(handler, { cluster, id, instance: id, signal });
  });
  return { transport, linked };
}

/** A WebSocket that records its traffic. */
function watched({ sent, received }) {
  class Watched extends WebSocket {
    constructor(...parameters) {
      super(...parameters);
      this.on('message', (data) => received.push(String(data)));
    }

    send(text) {
      sent.push(text);
      super.send(text);
    }
  }
  return { WebSocket: Watched };
}
