import { connect } from '@nats-io/transport-node';
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { type Backplane, natsBackplane, redisBackplane } from '../../src/node/server.ts';

/** The address of a broker, and the namespace of the instances that share rooms there. */
export interface Place {
  /** A Redis socket path or a NATS port. */
  readonly at: string;
  readonly namespace: string;
}

/** A backplane and its cleanup function. */
export interface Connected {
  readonly backplane: Backplane;
  end(): unknown;
}

/** A connector for each supported client library, configured as documented. */
export const CONNECT = {
  async redis({ at, namespace }) {
    const client = createClient({ socket: { path: at, tls: false } });
    // The client emits an error for every failed reconnect.
    client.on('error', () => undefined);
    await client.connect();
    return { backplane: redisBackplane({ client, namespace }), end: () => client.destroy() };
  },
  async ioredis({ at, namespace }) {
    const client = new Redis({ path: at });
    client.on('error', () => undefined);
    return { backplane: redisBackplane({ client, namespace }), end: () => client.disconnect() };
  },
  async nats({ at, namespace }) {
    const connection = await connect({ port: Number(at), maxReconnectAttempts: -1 });
    return { backplane: natsBackplane({ connection, namespace }), end: () => connection.close() };
  },
} satisfies Record<string, (place: Place) => Promise<Connected>>;

export type ClientName = keyof typeof CONNECT;
