import { WebSocket } from 'ws';

/** Observes the sockets of one page, and can cut them without either end being told. */
export function tapWire() {
  const sockets: Tapped[] = [];

  class Tapped extends WebSocket {
    isCut = false;
    isResting = false;
    /**
     * The page's `rest <n>`, until the next frame. It need not be the last message that was sent,
     * because the watchdog can send a `ping` before the echo arrives (W8).
     */
    request: string | null = null;
    /** Whether the page has sent a `ping` since this rest began. */
    hasPinged = false;
    answeredKeepalives = 0;

    constructor(url: string) {
      super(url);
      sockets.push(this);
    }

    override send(data: string | Uint8Array) {
      if (this.isCut) return;
      if (typeof data !== 'string') this.onFrame();
      else if (data.startsWith('rest ')) this.request = data;
      else if (data === 'ping') this.hasPinged = this.isResting;
      super.send(data);
    }

    override emit(type: string, ...args: unknown[]) {
      if (this.isCut) return false;
      if (type === 'message') {
        const [data, isBinary] = args;
        if (isBinary) this.onFrame();
        else if (String(data) === this.request) this.isResting = true;
        else if (this.hasPinged) this.answeredKeepalives += 1;
      }
      return super.emit(type, ...args);
    }

    override close(code?: number, reason?: string) {
      if (!this.isCut) super.close(code, reason);
    }

    onFrame() {
      this.isResting = false;
      this.request = null;
      this.hasPinged = false;
    }
  }

  return {
    WebSocket: Tapped as new (url: string) => WebSocket,
    socketCount: () => sockets.length,
    /** Whether the server has answered a `ping` during a rest. */
    hasKeptAlive: () => sockets.some(({ answeredKeepalives }) => answeredKeepalives > 0),
    /** Whether an open socket has carried no frame since the server confirmed its rest. */
    isResting: () =>
      sockets.some(({ isResting, readyState }) => isResting && readyState === WebSocket.OPEN),
    /** Sockets that the page opens later still work. */
    cut() {
      for (const socket of sockets) socket.isCut = true;
    },
  };
}
