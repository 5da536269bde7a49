import { OfflineSwitch } from './offline-switch.ts';

/**
 * Counts a frame's sockets, and imitates an outage, because a page cannot take its browser offline.
 * It replaces `WebSocket`, so connect.ts runs as it would in an app.
 */
export class Network {
  readonly #sockets = new Set<WebSocket>();
  readonly #switch: OfflineSwitch;
  readonly #onChange: () => void;

  constructor(user: string, onChange: () => void) {
    this.#onChange = onChange;
    this.#switch = new OfflineSwitch(user, () => this.#onSwitch());

    globalThis.WebSocket = new Proxy(WebSocket, {
      construct: (Socket, [url, protocols]) =>
        this.#switch.isOffline ? new FailingSocket() : this.#track(new Socket(url, protocols)),
    });
  }

  get openSockets(): number {
    return [...this.#sockets].filter(({ readyState }) => readyState === WebSocket.OPEN).length;
  }

  #track(socket: WebSocket): WebSocket {
    this.#sockets.add(socket);
    socket.addEventListener('open', this.#onChange);
    socket.addEventListener('close', () => {
      this.#sockets.delete(socket);
      this.#onChange();
    });
    return socket;
  }

  #onSwitch(): void {
    const { isOffline } = this.#switch;
    if (isOffline) for (const socket of this.#sockets) socket.close();
    dispatchEvent(new Event(isOffline ? 'offline' : 'online'));
  }
}

/** What y-websocket sees of a socket that cannot connect. */
class FailingSocket {
  onclose: ((event: CloseEvent) => void) | null = null;

  constructor() {
    setTimeout(() => this.onclose?.(new CloseEvent('close', { code: ABNORMAL_CLOSURE })));
  }

  close(): void {
    // It never opened.
  }
}

const ABNORMAL_CLOSURE = 1006;
