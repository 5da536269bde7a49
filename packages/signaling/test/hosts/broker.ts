import { Broker as BrokerProgram } from '../../../../test-support/brokers/broker.mjs';
import type { Backplane } from '../../src/node/server.ts';
import { type ClientName, CONNECT, type Connected } from './backplanes.ts';

/** A real broker, and the connections of one kind of client to it. */
export class Broker extends BrokerProgram {
  readonly client: ClientName;
  readonly #connected: Connected[] = [];

  static async start(client: ClientName): Promise<Broker> {
    const broker = new Broker(client);
    await broker.start();
    return broker;
  }

  private constructor(client: ClientName) {
    super(client === 'nats' ? 'nats' : 'redis');
    this.client = client;
  }

  /** Over a connection of its own, as each process has. */
  async backplane(namespace = 'default'): Promise<Backplane> {
    const connected = await CONNECT[this.client]({ at: this.at, namespace });
    this.#connected.push(connected);
    return connected.backplane;
  }

  override async close(): Promise<void> {
    await Promise.all(this.#connected.map((each) => each.end()));
    await super.close();
  }
}
