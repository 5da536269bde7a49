import type { Backend, SocketListener } from '../../backend/backend.d.ts';
import {
  ABNORMAL_CLOSURE,
  type ClientMessage,
  type Envelope,
  type ServerMessage,
} from './protocol.ts';

/** The server's end of a link. It passes one client's requests and sockets to the backends. */
export class Session {
  readonly #channel: BroadcastChannel;
  readonly #backends: readonly Backend[];
  /** The open sockets, by stream ID. */
  readonly #sockets = new Map<number, { listener?: SocketListener }>();

  constructor(channel: BroadcastChannel, backends: readonly Backend[]) {
    this.#channel = channel;
    this.#backends = backends;
    channel.onmessage = ({ data }) => this.#receive(data);
  }

  /** Handles a client that has died, as an operating system would close its connections. */
  end(): void {
    for (const streamId of this.#sockets.keys()) this.#close(streamId, ABNORMAL_CLOSURE);
    this.#channel.close();
  }

  #receive({ streamId, message }: Envelope<ClientMessage>): void {
    switch (message.type) {
      case 'request': {
        const url = new URL(message.url);
        const reply = this.#backendOf(url)?.respond(message.method, url) ?? [404];
        this.#send(streamId, { type: 'response', reply });
        break;
      }
      case 'connect':
        this.#connect(streamId, new URL(message.url));
        break;
      case 'frame':
        this.#sockets.get(streamId)?.listener?.onMessage?.(message.frame);
        break;
      case 'close':
        this.#close(streamId, message.code);
        break;
    }
  }

  #connect(streamId: number, url: URL): void {
    const backend = this.#backendOf(url);
    if (!backend || backend.refusalOf(url) !== undefined) {
      this.#send(streamId, { type: 'close', code: ABNORMAL_CLOSURE });
      return;
    }

    // The socket is added before it has a listener, because a backend can use it inside `open()`.
    const socket: { listener?: SocketListener } = {};
    this.#sockets.set(streamId, socket);
    this.#send(streamId, { type: 'open' });

    socket.listener = backend.open(
      {
        send: (frame) => {
          if (this.#sockets.has(streamId)) this.#send(streamId, { type: 'frame', frame });
        },
        close: (code, reason) => this.#close(streamId, code, reason),
        drop: () => this.#close(streamId, ABNORMAL_CLOSURE),
      },
      url,
    );
  }

  #close(streamId: number, code: number, reason?: string): void {
    const socket = this.#sockets.get(streamId);
    if (!socket) return;

    this.#sockets.delete(streamId);
    this.#send(streamId, { type: 'close', code, reason });
    queueMicrotask(() => socket.listener?.onClose?.(code));
  }

  #send(streamId: number, message: ServerMessage): void {
    this.#channel.postMessage({ streamId, message } satisfies Envelope<ServerMessage>);
  }

  #backendOf({ pathname }: URL): Backend | undefined {
    return this.#backends.find(({ path }) => pathname.startsWith(path));
  }
}
