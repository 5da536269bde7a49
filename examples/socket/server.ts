import type { Server as HttpServer } from 'node:http';
import { Server, type Socket } from 'socket.io';
import type { Cursor, Draft, Message } from './protocol.ts';

/** A socket.io chat server that keeps its history in memory. It knows nothing about tabs. */
export class ChatServer {
  // Vite has its own WebSocket on the same port.
  readonly io = new Server({ destroyUpgrade: false, serveClient: false });
  readonly #history = new Map<string, Message>();
  /** Each connection's topics, by subscription ID. */
  readonly #clients = new Map<Socket, Map<string, string>>();

  readonly attach = (server: HttpServer): void => {
    this.io.attach(server).on('connection', (socket) => this.#accept(socket));
  };

  /** The subscribed topics of each connection. */
  get subscriptions(): string[][] {
    return [...this.#clients.values()].map((topics) => [...topics.values()].sort());
  }

  /** Stores and delivers a message, unless its ID shows that it is a retry. */
  post(messageId: string, { topic, text }: Draft): void {
    if (this.#history.has(messageId)) return;
    const message = { topic, text, seq: this.#history.size + 1 };
    this.#history.set(messageId, message);
    for (const [socket, topics] of this.#clients) {
      for (const [id, wanted] of topics) if (wanted === topic) socket.emit(id, message);
    }
  }

  #accept(socket: Socket): void {
    const topics = new Map<string, string>();
    this.#clients.set(socket, topics);
    socket.on('subscribe', (id: string, { topic, after }: Cursor) => {
      topics.set(id, topic);
      for (const message of this.#history.values()) {
        if (message.topic === topic && message.seq > after) socket.emit(id, message);
      }
    });
    socket.on('unsubscribe', (id: string) => topics.delete(id));
    socket.on('send', (id: string, draft: Draft, acknowledge: () => void) => {
      this.post(id, draft);
      acknowledge();
    });
    socket.on('disconnect', () => this.#clients.delete(socket));
  }
}
