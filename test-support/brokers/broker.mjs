import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { startNats } from './nats.mjs';
import { startRedis } from './redis.mjs';

/** A real broker for what the instances of a signaling server tell each other. */
export class Broker {
  #folder = mkdtempSync(path.join(tmpdir(), 'doyen-broker-'));
  #name;
  #server;

  /** @param {'redis' | 'nats'} name */
  constructor(name) {
    this.#name = name;
  }

  /** Where its clients find it, also after it was killed: a socket of Redis, or a port of NATS. */
  get at() {
    return this.#server?.at ?? '';
  }

  async start() {
    if (this.#name === 'nats') {
      const { port, kill } = await startNats(Number(this.at || -1));
      this.#server = { at: String(port), kill };
    } else {
      const { socket, kill } = await startRedis({ folder: this.#folder });
      this.#server = { at: socket, kill };
    }
  }

  async kill() {
    await this.#server?.kill();
  }

  async close() {
    await this.kill();
    rmSync(this.#folder, { recursive: true });
  }
}
