import type { EventEmitter } from 'node:events';
import { connect } from 'node:net';
import { type ClientOptions, WebSocket } from 'ws';
import type { Received } from './hub-driver.ts';

/** A bare WebSocket that records incoming messages and does nothing automatically. */
export class RawSocket {
  readonly socket: WebSocket;
  readonly received: Received[] = [];
  readonly closed: Promise<number>;
  closeReason = '';
  #wake: () => void = () => undefined;

  /** With `isFrameEnough`, a close frame counts as closed, without waiting for TCP to end. */
  constructor(url: string, options: ClientOptions = {}, { isFrameEnough = false } = {}) {
    this.socket = new WebSocket(url, 'doyen.signal.v1', options);
    this.socket.on('message', (data) => {
      this.received.push(JSON.parse(data.toString()) as Received);
      this.#wake();
    });
    // Tests only need the close event that follows.
    this.socket.on('error', () => this.#wake());
    this.closed = new Promise((resolve) => {
      const end = (code: number, reason: Buffer): void => {
        this.closeReason ||= reason.toString();
        resolve(code);
      };
      this.socket.on('close', end);
      if (isFrameEnough) this.socket.on('open', () => receiverOf(this.socket).on('conclude', end));
    });
  }

  send(message: unknown): void {
    this.socket.send(typeof message === 'string' ? message : JSON.stringify(message));
  }

  /** Resolves with the first message of a type. */
  async waitFor(type: string, withinMs = 4_000): Promise<Received> {
    const end = performance.now() + withinMs;
    for (;;) {
      const found = this.received.find((message) => message.type === type);
      if (found !== undefined) return found;
      const leftMs = end - performance.now();
      if (leftMs <= 0) throw new Error(`no '${type}' in ${JSON.stringify(this.received)}`);
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, leftMs);
        this.#wake = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    }
  }

  /** Completes the handshake and returns the `ready` message. */
  async enter(hello: Record<string, string> = {}): Promise<Received> {
    await this.waitFor('welcome');
    this.send({ type: 'hello', ...hello });
    return this.waitFor('ready');
  }
}

/** The frame parser inside `ws`, which emits `conclude` on a close frame. */
const receiverOf = (socket: WebSocket): EventEmitter => Reflect.get(socket, '_receiver');

/** Sends raw bytes to a port and returns the full response. */
export function rawExchange(port: number, bytes: string | Uint8Array): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect(port, '127.0.0.1', () => socket.write(bytes));
    let answer = '';
    socket.on('data', (data) => {
      answer += data.toString('latin1');
    });
    socket.on('error', reject);
    socket.on('close', () => resolve(answer));
  });
}

/** Builds a raw WebSocket upgrade request. */
export function upgradeOf(path: string): string {
  return (
    `GET ${path} HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n` +
    'Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n'
  );
}
