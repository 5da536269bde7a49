import { Broker as BrokerProgram } from '../../../../test-support/brokers/broker.mjs';
import type { Backplane } from '../../src/node/server.ts';
import { type ClientName, CONNECT, type Connected } from './backplanes.ts';

/** A real broker and its connections from one client library. */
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

  /** Creates a backplane on a separate connection, as each process would. */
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
