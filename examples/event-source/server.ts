import type { RequestListener, ServerResponse } from 'node:http';

const SECOND_MS = 1000;

/** Sends numbered events and counts connections. */
export class EventServer {
  #last = 0;
  #clients = new Set<ServerResponse>();
  #timer;
  /** The peak number of concurrent connections. */
  peakConnections = 0;

  constructor({ everyMs = SECOND_MS } = {}) {
    this.#timer = setInterval(() => this.#send(), everyMs);
  }

  readonly handle: RequestListener = (request, response) => {
    const url = new URL(request.url ?? '', 'http://localhost');
    response.writeHead(200, { 'content-type': 'text/event-stream', 'cache-control': 'no-store' });
    response.flushHeaders();
    // Browsers send `Last-Event-ID` when they reconnect automatically.
    const after = request.headers['last-event-id'] ?? url.searchParams.get('after');
    for (let id = Number(after || this.#last) + 1; id <= this.#last; id += 1) write(response, id);
    this.#clients.add(response);
    this.peakConnections = Math.max(this.peakConnections, this.#clients.size);
    response.on('close', () => this.#clients.delete(response));
  };

  get connections() {
    return this.#clients.size;
  }

  close() {
    clearInterval(this.#timer);
    for (const client of this.#clients) client.end();
  }

  #send() {
    this.#last += 1;
    for (const client of this.#clients) write(client, this.#last);
  }
}

function write(response: ServerResponse, id: number) {
  response.write(`id: ${id}\ndata: event ${id}\n\n`);
}
