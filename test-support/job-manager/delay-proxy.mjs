import { once } from 'node:events';
import { connect, createServer } from 'node:net';

/** A TCP proxy between one worker and the store that can delay the worker's traffic. */
export class DelayProxy {
  #server;
  #target;
  /** Delayed deliveries in order, or `null` while traffic is flowing. */
  #held = null;
  #onHeld = () => undefined;

  /** @param {import('node:net').NetConnectOpts} target */
  static async to(target) {
    const proxy = new DelayProxy(target);
    proxy.#server.listen(0, '127.0.0.1');
    await once(proxy.#server, 'listening');
    return proxy;
  }

  constructor(target) {
    this.#target = target;
    this.#server = createServer((socket) => this.#forward(socket));
  }

  get port() {
    return this.#server.address().port;
  }

  /** Starts delaying traffic to the store. Calls `onHeld` when the first chunk is delayed. */
  holdUp(onHeld) {
    this.#held = [];
    this.#onHeld = onHeld;
  }

  /** Delivers the delayed traffic and resumes forwarding. */
  free() {
    const held = this.#held ?? [];
    this.#held = null;
    for (const pass of held) pass();
  }

  /** Stops accepting connections. */
  close() {
    this.#server.close();
  }

  #forward(worker) {
    const store = connect(this.#target);
    worker.on('data', (bytes) => this.#pass(() => store.write(bytes)));
    worker.on('end', () => this.#pass(() => store.end()));
    store.on('data', (bytes) => worker.write(bytes));
    store.on('end', () => worker.end());
    for (const socket of [worker, store]) {
      socket.on('error', () => [worker.destroy(), store.destroy()]);
    }
  }

  #pass(pass) {
    if (!this.#held) return pass();
    if (this.#held.length === 0) this.#onHeld();
    this.#held.push(pass);
  }
}
