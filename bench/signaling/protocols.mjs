import { WebSocket } from 'ws';

/**
 * Client adapters for each server's protocol. `onMessage` notifies the client when it has joined
 * and when it receives a signal.
 */
export const PROTOCOLS = {
  doyen: {
    connect: ({ port, room }) =>
      new WebSocket(`ws://127.0.0.1:${port}/v1/rooms/${room}`, 'doyen.signal.v1'),
    greet: () => undefined,
    onMessage(client, { type, peer, data }) {
      if (type === 'welcome') client.send({ type: 'hello' });
      else if (type === 'ready') client.enter(peer);
      else if (type === 'signal') client.receive(data);
    },
    signal: (to, data) => ({ type: 'signal', to: to.id, data }),
  },
  peerjs: {
    connect: ({ port, id }) =>
      new WebSocket(`ws://127.0.0.1:${port}/peerjs?key=peerjs&token=token&id=${id}`),
    greet: () => undefined,
    onMessage(client, { type, payload }) {
      if (type === 'OPEN') client.enter(client.id);
      else if (type === 'OFFER') client.receive(payload);
    },
    signal: (to, data) => ({ type: 'OFFER', dst: to.id, payload: data }),
  },
  yWebrtc: {
    connect: ({ port }) => new WebSocket(`ws://127.0.0.1:${port}`),
    greet(client) {
      client.send({ type: 'subscribe', topics: [client.room] });
      // The server does not acknowledge subscriptions, but it handles messages in order, so a pong
      // confirms the join.
      client.send({ type: 'ping' });
    },
    onMessage(client, { type, to, data }) {
      if (type === 'pong') client.enter(client.id);
      else if (type === 'publish' && to === client.id) client.receive(data);
    },
    signal: (to, data) => ({ type: 'publish', topic: to.room, to: to.id, data }),
  },
};
