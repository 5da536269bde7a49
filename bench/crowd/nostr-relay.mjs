import { WebSocketServer } from 'ws';

/**
 * The part of a Nostr relay (NIP-01) that Trystero uses. It forwards each event to the subscribers
 * of its topic, and neither stores it nor verifies its signature. `options` are those of `ws`.
 */
export function startNostrRelay(options = { host: '127.0.0.1', port: 0 }) {
  const server = new WebSocketServer(options);
  const subscriptions = new WeakMap();

  const publish = (event) => {
    const [, topic] = event.tags.find(([name]) => name === 'x');
    for (const socket of server.clients) {
      for (const [id, topics] of subscriptions.get(socket)) {
        if (topics.includes(topic)) socket.send(JSON.stringify(['EVENT', id, event]));
      }
    }
  };

  return server.on('connection', (socket) => {
    const topicsById = new Map();
    subscriptions.set(socket, topicsById);
    const handlers = {
      REQ(id, filter) {
        topicsById.set(id, filter['#x']);
        socket.send(JSON.stringify(['EOSE', id]));
      },
      EVENT(event) {
        publish(event);
        socket.send(JSON.stringify(['OK', event.id, true, '']));
      },
      CLOSE: (id) => topicsById.delete(id),
    };

    socket.on('message', (data) => {
      const [type, ...args] = JSON.parse(data);
      handlers[type](...args);
    });
  });
}
