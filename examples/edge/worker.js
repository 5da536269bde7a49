import { DurableObject } from 'cloudflare:workers';
import { join, quorum } from '@doyen/core';
import { durableObjectStore } from '@doyen/core/store';
import { websocket } from '@doyen/core/websocket';

/** A cloud-hosted member that relays between devices that cannot reach each other. */
export class Member extends DurableObject {
  transport = websocket();
  joining = null;

  /** The options for `join()`. */
  get options() {
    return { cluster: 'devices', id: 'edge', transport: this.transport };
  }

  async fetch(request) {
    // Join on the first request: Workers have no clock or randomness outside a request.
    this.joining ??= join(this.options);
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
  get options() {
    return {
      ...super.options,
      cluster: 'voters',
      candidate: false,
      election: quorum({ voters: ['ada', 'bob', 'edge'] }),
      store: durableObjectStore(this.ctx.storage),
    };
  }
}

export default {
  /** Authenticate members here, for example by `Origin`, a cookie, or a token in the URL. */
  fetch(request, env) {
    const objects = new URL(request.url).pathname === '/voter' ? env.VOTER : env.MEMBER;
    return objects.get(objects.idFromName('one')).fetch(request);
  },
};
