/** Returns a WebSocket class that connects `ws://name` to the Durable Object of that name. */
export const socketClassFor = (objects) =>
  class extends EventTarget {
    readyState = WebSocket.CONNECTING;
    #socket;

    constructor(url) {
      super();
      this.#connect(new URL(url).host).catch(() => this.dispatchEvent(new Event('error')));
    }

    send(data) {
      this.#socket.send(data);
    }

    close(code, reason) {
      this.readyState = WebSocket.CLOSED;
      this.#socket?.close(code, reason);
    }

    async #connect(name) {
      const headers = { upgrade: 'websocket' };
      const { webSocket } = await objects.getByName(name).fetch('https://replica', { headers });
      this.#socket = Object.assign(webSocket, { binaryType: 'arraybuffer' });
      for (const type of ['message', 'close', 'error']) {
        webSocket.addEventListener(type, ({ data, code, reason }) => {
          this.dispatchEvent(Object.assign(new Event(type), { data, code, reason }));
        });
      }
      webSocket.accept();
      if (this.readyState === WebSocket.CLOSED) webSocket.close();
      else this.readyState = WebSocket.OPEN;
    }
  };
