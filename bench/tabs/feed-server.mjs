import { once } from 'node:events';
import { WebSocketServer } from 'ws';
import { wallClock } from './wall-clock.mjs';

/** Starts a server that replays the events after a socket's `?after=`, then sends each new one. */
export async function openFeedServer() {
  const sockets = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  await once(sockets, 'listening');
  return new FeedServer(sockets);
}

class FeedServer {
  /** The global sequence number, which is the cursor of a snapshot that is taken now. */
  seq = 0;
  #log = [];
  #now = wallClock();
  #sockets;

  constructor(sockets) {
    this.#sockets = sockets;
    sockets.on('connection', (socket, { url }) => {
      const after = Number(new URL(url, this.url).searchParams.get('after') || this.seq);
      for (const { seq, message } of this.#log) {
        if (seq > after) socket.send(message);
      }
    });
  }

  send() {
    const seq = ++this.seq;
    const message = JSON.stringify({ seq, sentAt: this.#now(), text: 'Hello, everyone' });

    this.#log.push({ seq, message });
    for (const socket of this.#sockets.clients) socket.send(message);
  }

  /** Uses up a sequence number, as another user's event would. */
  skip() {
    this.seq += 1;
  }

  async close() {
    for (const socket of this.#sockets.clients) socket.terminate();
    await new Promise((resolve) => this.#sockets.close(resolve));
  }

  get url() {
    return `ws://127.0.0.1:${this.#sockets.address().port}/`;
  }

  get connections() {
    return this.#sockets.clients.size;
  }
}
