import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { WebSocket, WebSocketServer } from 'ws';

/** A signal on its way from the server to a node. */
export interface PassingSignal {
  readonly type: 'signal';
  readonly from: string;
  readonly data: string;
}

/** A proxy in front of a real signaling server that simulates a malicious one. */
export class TamperingServer {
  /** Every node is redirected to the room that the first one requested. */
  #room: string | undefined;
  /** Returns the signals to deliver in place of the original. */
  tamper: (signal: PassingSignal) => readonly PassingSignal[] = (signal) => [signal];
  readonly #server: WebSocketServer;

  private constructor(server: WebSocketServer, behind: string) {
    this.#server = server;
    server.on('connection', (node, { url = '' }) => {
      const { pathname, search } = new URL(url, behind);
      this.#room ??= pathname;
      const honest = new WebSocket(new URL(this.#room + search, behind), node.protocol);
      const early: string[] = [];
      honest.on('open', () => early.splice(0).forEach((text) => void honest.send(text)));
      node.on('message', (data) => {
        if (honest.readyState === WebSocket.OPEN) honest.send(String(data));
        else early.push(String(data));
      });
      honest.on('message', (data) => this.#pass(String(data), node));
      node.on('close', () => honest.close());
      honest.on('close', () => node.close());
    });
  }

  static async start(behind: string): Promise<TamperingServer> {
    const server = new WebSocketServer({ port: 0, host: '127.0.0.1' });
    await once(server, 'listening');
    return new TamperingServer(server, behind);
  }

  get url(): string {
    return `ws://127.0.0.1:${(this.#server.address() as AddressInfo).port}/v1`;
  }

  close(): void {
    for (const node of this.#server.clients) node.terminate();
    this.#server.close();
  }

  #pass(text: string, node: WebSocket): void {
    const message = text.startsWith('{') ? JSON.parse(text) : null;
    const texts =
      message?.type === 'signal' ? this.tamper(message).map((one) => JSON.stringify(one)) : [text];
    for (const one of texts) node.send(one);
  }
}
