import { createSignalingServer, natsBackplane, redisBackplane } from '@doyen/signaling/node';
import { connect } from '@nats-io/transport-node';
import { createClient } from 'redis';

const BACKPLANES = {
  async redis(path) {
    const client = createClient({ socket: { path } });
    // The client reconnects automatically.
    client.on('error', () => undefined);
    await client.connect();
    return redisBackplane({ client });
  },
  async nats(port) {
    return natsBackplane({ connection: await connect({ port, maxReconnectAttempts: -1 }) });
  },
};

// Lift the limits: the clients share one IP address, flood signals, and send no heartbeats.
const MANY = 1_000_000_000;
const limits = {
  idleTimeoutMs: MANY,
  maxSocketsPerIp: MANY,
  joinsPerIpPerMin: MANY,
  messagesPerSec: MANY,
  bytesPerSec: MANY,
};

// Without a broker, the server runs standalone.
const [broker, at] = process.argv.slice(2);
const backplane = await BACKPLANES[broker]?.(at);
// The benchmark kills brokers itself, so the server need not report it.
const onError = () => undefined;
await createSignalingServer({ limits, backplane, onError }).listen();
