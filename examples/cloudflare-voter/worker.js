import { DurableObject } from 'cloudflare:workers';
import { join } from '@doyen/core';
import { durableObjectStore } from '@doyen/core/store';
import { websocket } from '@doyen/core/websocket';
import { openTickets, VOTERS } from './tickets.js';

const CHECK_MS = 30_000;

/** A third voter, so that either of two devices has a quorum while the other is offline. */
export class Voter extends DurableObject {
  async fetch() {
    if (!this.node) await this.ctx.blockConcurrencyWhile(() => this.start());
    const { 0: client, 1: socket } = new WebSocketPair();
    this.ctx.acceptWebSocket(socket);
    this.transport.handlers.open(socket);
    return new Response(null, { status: 101, webSocket: client });
  }

  webSocketMessage(socket, data) {
    this.transport?.handlers.message(socket, data);
  }

  webSocketClose(socket, code, reason) {
    this.transport?.handlers.close(socket, code, reason);
  }

  async start() {
    const transport = websocket({ secret: this.env.SECRET });
    const store = durableObjectStore(this.ctx.storage);
    this.transport = transport;
    this.node = await join({ ...VOTERS, id: 'edge', candidate: false, transport, store });
    openTickets(this.node); // a voter stores only the states that it has opened
    await this.ctx.storage.setAlarm(Date.now() + CHECK_MS);
  }

  /** Stops a node that has failed or is alone, whose timers would keep the object billed. */
  async alarm() {
    const { node } = this;
    if (node?.state === 'joined' && node.members.length > 1)
      return this.ctx.storage.setAlarm(Date.now() + CHECK_MS);
    await node?.leave();
    this.node = undefined;
  }
}

export default {
  fetch: (request, env) =>
    request.headers.get('upgrade') === 'websocket'
      ? env.VOTER.getByName('tickets').fetch(request)
      : new Response(null, { status: 426 }),
};
