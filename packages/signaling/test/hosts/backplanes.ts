import { connect } from '@nats-io/transport-node';
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { type Backplane, natsBackplane, redisBackplane } from '../../src/node/server.ts';

/** The address of a broker, and the namespace of the instances that share rooms there. */
export interface Place {
  /** A socket of Redis, or a port of NATS. */
  readonly at: string;
  readonly namespace: string;
}

/** A backplane, and how to end its connection. */
export interface Connected {
  readonly backplane: Backplane;
  end(): unknown;
}

/** Connects with each client library that is supported, set up as the documents say. */
export const CONNECT = {
  async redis({ at, namespace }) {
    const client = createClient({ socket: { path: at, tls: false } });
    // The client reports each attempt to connect again.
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
