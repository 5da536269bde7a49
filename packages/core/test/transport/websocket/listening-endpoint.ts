import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { type WebSocket as Socket, WebSocket, WebSocketServer } from 'ws';
import {
  type WebSocketOptions,
  type WebSocketTransport,
  websocket,
} from '../../../src/transport/websocket/index.ts';

/** A WebSocket server that passes its sockets to one listening transport. */
export class ListeningEndpoint {
  readonly server: WebSocketServer;
  readonly listener: WebSocketTransport;
  readonly sockets: Socket[] = [];

  private constructor(server: WebSocketServer, options: Partial<WebSocketOptions>) {
    this.server = server;
    this.listener = websocket({ secret: 'none', ...options });
    server.on('connection', (socket) => {
      this.sockets.push(socket);
      this.listener.accept(socket);
    });
  }

  static async open(options: Partial<WebSocketOptions> = {}): Promise<ListeningEndpoint> {
    const server = new WebSocketServer({ host: '127.0.0.1', port: 0, maxPayload: 64 * 1024 });
    await once(server, 'listening');
    return new ListeningEndpoint(server, options);
  }

  get url(): string {
    return `ws://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  dialer(options: Partial<WebSocketOptions> = {}): WebSocketTransport {
    return websocket({ secret: 'none', url: this.url, WebSocket, ...options });
  }

  async close(): Promise<void> {
    for (const socket of this.server.clients) socket.terminate();
    await new Promise((resolve) => this.server.close(resolve));
  }
}
