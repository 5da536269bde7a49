import type { Server } from 'node:http';
import { Aedes, type AedesPublishPacket, type AuthenticateError } from 'aedes';
import { createWebSocketStream, WebSocketServer } from 'ws';
import { ChatRoom } from '../common/chat-room.ts';

/** Starts an MQTT broker, which keeps its sessions in memory and relays the room's messages. */
export async function startBroker(room: ChatRoom): Promise<Aedes> {
  const broker = await Aedes.createBroker({
    authenticate({ req }, _username, _password, done) {
      if (req && room.accepts(req)) return done(null, true);
      done(Object.assign(new Error('Unauthorized'), { returnCode: 5 }) as AuthenticateError, false);
    },
  });
  clearRetainInQueues(broker);
  room.subscribe({ topic: 'general', after: 0 }, ({ topic, text: payload }) => {
    const packet = { cmd: 'publish', topic, payload, qos: 1, retain: true, dup: false } as const;
    broker.publish(packet, (error) => error && console.error(error));
  });
  return broker;
}

/**
 * Aedes leaves the retain flag on queued messages, against MQTT 3.1.1 [MQTT-3.3.1-9]. Tabs would
 * take the end of a long queue for repeats of the retained message.
 */
function clearRetainInQueues(broker: Aedes): void {
  const store = Reflect.get(broker, 'persistence');
  const enqueue = store.outgoingEnqueueCombi.bind(store);
  store.outgoingEnqueueCombi = (subscriptions: unknown, packet: AedesPublishPacket) =>
    enqueue(subscriptions, { ...packet, retain: false });
}

export function createBackend(room = new ChatRoom(), broker = startBroker(room)) {
  const sockets = new WebSocketServer({ noServer: true });
  const attach = (server: Server) =>
    server.on('upgrade', async (request, stream, head) => {
      // Vite has its own WebSocket on the same port.
      if (request.url?.split('?')[0] !== '/api/mqtt') return;
      const { handle } = await broker;
      sockets.handleUpgrade(request, stream, head, (socket) => {
        handle(createWebSocketStream(socket), request);
      });
    });
  return { broker, attach, handle: room.logIn };
}
