import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { startNats } from './nats.mjs';
import { startRedis } from './redis.mjs';

/** A real message broker for the signaling backplane. */
export class Broker {
  #folder = mkdtempSync(path.join(tmpdir(), 'doyen-broker-'));
  #name;
  #server;

  /** @param {'redis' | 'nats'} name */
  constructor(name) {
    this.#name = name;
  }

  /** The Redis socket path or the NATS port. It stays the same across restarts. */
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
