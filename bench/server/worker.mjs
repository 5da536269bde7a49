// Serves both contenders. The statistics are global, so that reading them wakes neither object.
import { durableRoom, handleRoom } from '@doyen/room/cloudflare';
import { seats } from './seats.mjs';

const authorize = ({ token }) => ({ user: token });
let received = 0;
let startedAt = null;

export class Room extends durableRoom(() => ({ ...seats, authorize })) {
  constructor(context, env) {
    super(context, env);
    startedAt = Date.now();
  }

  webSocketMessage(socket, data) {
    received += 1;
    return super.webSocketMessage(socket, data);
  }
}

/** Saves each sale and broadcasts it. It has no presence, retries or offline copies. */
export class MinimalRoom {
  #context;

  constructor(context) {
    this.#context = context;
  }

  async fetch() {
    const [client, server] = Object.values(new globalThis.WebSocketPair());
    this.#context.acceptWebSocket(server);
    server.send(JSON.stringify({ owners: [...(await this.#context.storage.list())] }));
    return new Response(null, { status: 101, webSocket: client });
  }

  async webSocketMessage(socket, data) {
    received += 1;
    const { seat, user } = JSON.parse(data);
    const { storage } = this.#context;
    if (await storage.get(seat)) return socket.send(JSON.stringify({ seat, error: 'Taken' }));
    await storage.put(seat, user);
    for (const each of this.#context.getWebSockets()) each.send(data);
  }

  webSocketClose(socket) {
    socket.close();
  }
}

export default {
  fetch(request, { ROOMS, MINIMAL }) {
    const { pathname } = new URL(request.url);
    if (pathname === '/received') return Response.json(received);
    if (pathname === '/started-at') return Response.json(startedAt);
    if (pathname.startsWith('/minimal/')) return MINIMAL.getByName(pathname).fetch(request);
    return handleRoom(request, ROOMS);
  },
};
