import { DurableObject } from 'cloudflare:workers';
import { join } from '@doyen/core';
import { durableObjectStore } from '@doyen/core/store';
import { websocket } from '@doyen/core/websocket';
import { openTickets, VOTERS } from './tickets.js';

/** A cloud-hosted member that relays between devices that cannot reach each other. */
export class Member extends DurableObject {
  transport = websocket();
  joining = null;

  start() {
    return join({ cluster: 'devices', id: 'edge', transport: this.transport });
  }

  async fetch(request) {
    // Join on the first request: Workers have no clock or randomness outside a request.
    this.joining ??= this.start();
    const { leadership, members } = await this.joining;
    if (request.headers.get('upgrade') !== 'websocket') {
      const leader = leadership.current?.id ?? null;
      return Response.json({ leader, members: members.map(({ id }) => id) });
    }
    const { 0: client, 1: socket } = new WebSocketPair();
    // Heartbeats arrive every second, so `ctx.acceptWebSocket()` would never get to hibernate.
    socket.accept();
    this.transport.accept(socket);
    return new Response(null, { status: 101, webSocket: client });
  }
}

/** A third voter, so that either of two devices has a quorum while the other is offline. */
export class Voter extends Member {
  async start() {
    const { transport } = this;
    const store = durableObjectStore(this.ctx.storage);
    const node = await join({ ...VOTERS, id: 'edge', candidate: false, transport, store });
    // A voter stores only the states that it has opened.
    openTickets(node);
    return node;
  }
}

export default {
  /** Authenticate members here, for example by `Origin`, a cookie, or a token in the URL. */
  fetch(request, env) {
    const objects = new URL(request.url).pathname === '/voter' ? env.VOTER : env.MEMBER;
    return objects.get(objects.idFromName('one')).fetch(request);
  },
};
