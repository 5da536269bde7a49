import { DurableObject } from 'cloudflare:workers';
import { join } from '@doyen/core';
import { websocket } from '@doyen/core/websocket';
import { socketClassFor } from './binding-socket.js';

const PEERS = ['ws://a', 'ws://b', 'ws://c'];
const ALARM_MS = 5000;

export class Replica extends DurableObject {
  // The objects dial each other through their binding, which no outsider can reach, so they need no secret.
  transport = websocket({
    url: PEERS,
    secret: 'none',
    WebSocket: socketClassFor(this.env.REPLICAS),
  });
  /** @type {Promise<void> | undefined} */
  running;

  /** A deploy stops every object, and only an alarm or a request starts it again. */
  alarm() {
    return this.start();
  }

  async start() {
    await this.ctx.storage.setAlarm(Date.now() + ALARM_MS);
    // If the node fails, discard the object, so that the alarm creates a new one.
    this.running ??= this.#run().catch((error) => this.ctx.abort(String(error)));
  }

  async fetch() {
    await this.start();
    const { 0: client, 1: socket } = new WebSocketPair();
    socket.accept();
    this.transport.accept(socket);
    return new Response(null, { status: 101, webSocket: client });
  }

  async #run() {
    const node = await join({ cluster: 'mail', transport: this.transport });
    await node.leadership.lead(async ({ sleep }) => {
      while (true) {
        console.log(`${node.id} checks the mail`);
        await sleep(1000);
      }
    });
  }
}

export default {
  /** Needed only once, after the first deploy. This object then wakes the others. */
  async fetch(_request, env) {
    await env.REPLICAS.getByName('a').start();
    return new Response('The job is running.');
  },
};
