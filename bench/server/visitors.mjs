import { on, once } from 'node:events';
import { memoryStore } from '@doyen/core/store';
import { joinRoom } from '@doyen/room';
import { WebSocket } from 'ws';
import { seats } from './seats.mjs';

const LIMIT_MS = 60_000;

export async function visitRoom(server, cluster, user, Socket = WebSocket) {
  const identity = { id: user, user, token: () => user, store: memoryStore() };
  const room = await joinRoom({ ...seats, ...identity, cluster, server, WebSocket: Socket });
  const visitor = {
    room,
    suspicions: 0,
    presence: room.presence,
    isSettled: (size) => room.status === 'connected' && room.online.length === size,
    buy: (seat) => room.actions.buy(seat),
    leave: () => room.node.leave(),
  };
  room.node.addEventListener('membersuspect', () => visitor.suspicions++);
  room.node.addEventListener('fault', ({ code, message }) => {
    // Every deploy causes this one.
    if (code !== 'websocket-unreachable') console.error(`${user}: ${message}`);
  });
  return visitor;
}

export async function visitMinimal(server, room, user) {
  const deadline = () => ({ signal: AbortSignal.timeout(LIMIT_MS) });
  let socket;
  async function connect() {
    socket = new WebSocket(`${server}/minimal/${room}`);
    await once(socket, 'message', deadline());
  }
  await connect();
  return {
    suspicions: 0,
    isSettled: () => true,
    reconnect: connect,
    async buy(seat) {
      socket.send(JSON.stringify({ seat, user }));
      for await (const [data] of on(socket, 'message', deadline())) {
        const sale = JSON.parse(data);
        if (sale.error) throw new Error(sale.error);
        if (sale.seat === seat) return;
      }
    },
    leave: () => socket.close(),
  };
}
