// The servers do different work: Doyen tracks presence, validates messages and applies limits,
// PeerJS has no rooms, and y-webrtc broadcasts every signal to the whole room. There is no TLS, and
// rate limits are raised. Clients and servers share the machine, so only large differences are
// meaningful, and several instances show the broker's overhead rather than the gain from more
// machines. Memory and CPU time exclude the broker.
import { fileURLToPath } from 'node:url';
import { Process } from './signaling/process.mjs';
import { SERVERS, startServers } from './signaling/servers.mjs';
import { quantile, spread, table } from './statistics.mjs';

const PER_SECOND = 1000;
const COLUMNS = [
  '',
  'memory per connection, kB',
  'joins per second',
  `p99 at ${PER_SECOND} signals per second, ms`,
  'server CPU per signal, µs',
  'peak signals per second',
];

/** Compares signaling servers' throughput and latency. */
export async function run({ isSmoke }) {
  const runs = isSmoke ? 1 : 3;
  const signals = isSmoke ? 200 : 5000;
  const floodMs = isSmoke ? 200 : 2000;
  const servers = SERVERS.filter(({ instances }) => !isSmoke || instances <= 2);
  for (const connections of isSmoke ? [20] : [1000, 5000]) {
    const results = new Map(servers.map((server) => [server, []]));
    for (let turn = 0; turn < runs; turn += 1) {
      for (const [server, figures] of results)
        figures.push(await measure({ server, connections, signals, floodMs }));
    }
    console.log(`${connections} connections in rooms of 10; median of ${runs} (min–max).\n`);
    table(
      COLUMNS,
      [...results].map(([{ name }, figures]) => [name, ...columnsOf(figures)]),
    );
    console.log('');
  }
}

/** Returns one value per result column. */
async function measure({ server, connections, signals, floodMs }) {
  const servers = await startServers(server);
  const clients = new Process(fileURLToPath(new URL('signaling/clients.mjs', import.meta.url)));
  try {
    const { ports, used } = servers;
    const idleBytes = await used('memoryBytes');
    const joins = await clients.ask({
      act: 'join',
      protocol: server.protocol,
      ports,
      count: connections,
    });
    const bytes = (await used('memoryBytes')) - idleBytes;
    const idleUs = await used('cpuUs');
    const times = await clients.ask({ act: 'signal', perSecond: PER_SECOND, count: signals });
    const us = (await used('cpuUs')) - idleUs;
    const most = await clients.ask({ act: 'flood', ms: floodMs });
    const p99 = quantile(times, 0.99);
    return [bytes / connections / 1000, joins, p99, us / signals, most];
  } finally {
    await clients.end();
    await servers.end();
  }
}

const columnsOf = (figures) =>
  figures[0].map((_, column) => spread(figures.map((values) => values[column])));
