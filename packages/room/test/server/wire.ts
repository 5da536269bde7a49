import { WebSocket } from 'ws';

/** Observes the sockets of one page, and can cut them without either end being told. */
export function tapWire() {
  const sockets: Tapped[] = [];

  class Tapped extends WebSocket {
    isCut = false;
    isResting = false;
    lastSent: string | Uint8Array = '';
    answeredKeepalives = 0;

    constructor(url: string) {
      super(url);
      sockets.push(this);
    }

    override send(data: string | Uint8Array) {
      if (this.isCut) return;
      if (typeof data !== 'string') this.isResting = false;
      this.lastSent = data;
      super.send(data);
    }

    override emit(type: string, ...args: unknown[]) {
      if (this.isCut) return false;
      if (type === 'message') {
        const [data, isBinary] = args;
        if (isBinary) this.isResting = false;
        else if (/^rest \d+$/.test(String(data))) this.isResting = String(data) === this.lastSent;
        else if (this.isResting && this.lastSent === 'ping') this.answeredKeepalives += 1;
      }
      return super.emit(type, ...args);
    }

    override close(code?: number, reason?: string) {
      if (!this.isCut) super.close(code, reason);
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
