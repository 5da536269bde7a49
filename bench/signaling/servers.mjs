import { fileURLToPath } from 'node:url';
import { Broker } from '../../test-support/brokers/broker.mjs';
import { versionOf } from '../tabs/contenders.mjs';
import { until } from '../until.mjs';
import { Process } from './process.mjs';

const DOYEN = { protocol: 'doyen', script: ['signaling/doyen-server.mjs'], instances: 1 };

/** Instances of Doyen's server that share their rooms over a broker, `redis` or `nats`. */
const sharedServer = (broker, instances) => ({
  ...DOYEN,
  name: `Doyen, ${instances} instances over ${broker === 'nats' ? 'NATS' : 'Redis'}`,
  broker,
  instances,
});

/** The servers under test, each with its client protocol and command line. */
export const SERVERS = [
  { ...DOYEN, name: 'Doyen' },
  ...['redis', 'nats'].flatMap((broker) => [2, 4].map((count) => sharedServer(broker, count))),
  {
    name: `peer ${versionOf('peer')}`,
    protocol: 'peerjs',
    // The clients send no heartbeats.
    script: ['node_modules/peer/dist/bin/peerjs.js', '--alive_timeout', '1000000000'],
    instances: 1,
  },
  {
    name: `y-webrtc ${versionOf('y-webrtc')}`,
    protocol: 'yWebrtc',
    script: ['node_modules/y-webrtc/bin/server.js'],
    instances: 1,
  },
];

/** Starts the instances and their broker. `used()` sums `memoryBytes` or `cpuUs` over instances. */
export async function startServers({ script: [script, ...args], instances, broker: name }) {
  const broker = name && new Broker(name);
  const processes = [];
  const end = () => Promise.all([...processes.map((each) => each.end()), broker?.close()]);
  try {
    await broker?.start();
    const file = fileURLToPath(new URL(`../${script}`, import.meta.url));
    const given = [file, ...args, ...(broker ? [name, broker.at] : [])];
    for (let i = 0; i < instances; i += 1)
      processes.push(new Process(fileURLToPath(new URL('server.mjs', import.meta.url)), given));
    const ports = await Promise.all(processes.map((each) => each.nextMessage()));
    if (broker) await meet(ports);
    const used = async (what) => {
      const all = await Promise.all(processes.map((each) => each.ask(what)));
      return all.reduce((sum, value) => sum + value, 0);
    };
    return { ports, used, end };
  } catch (error) {
    await end();
    throw error;
  }
}

/** Waits until each instance shares its rooms with all others. */
async function meet(ports) {
  const countAt = async (port) => {
    const response = await fetch(`http://127.0.0.1:${port}/readyz`);
    return (await response.json()).instances;
  };
  const haveMet = async () =>
    (await Promise.all(ports.map(countAt))).every((count) => count === ports.length);
  await until(haveMet, 'the instances find each other');
}
