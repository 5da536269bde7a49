import { roomIdOf } from '@doyen/signaling';
import { connectSignaling } from '@doyen/signaling/internal';
import { WebSocket } from 'ws';
import { until } from '../until.mjs';
import { sharedServer, startServers } from './servers.mjs';

const INSTANCES = 2;
/** Enough that each instance owns some. */
const ROOMS = 12;

/** Each fault splits the rooms and resolves when recovery can begin. */
export const FAULTS = {
  async instance({ processes, ports }, rooms) {
    ports.shift();
    await processes[0].end();
    await until(() => !rooms.every(isWhole));
  },
  async broker({ broker }, rooms) {
    await broker.kill();
    await until(() => !rooms.some(isWhole));
    await broker.start();
  },
};

/** Returns the milliseconds until every client sees all of its peers again. */
export async function recover(broker, fault) {
  const servers = await startServers(sharedServer(broker, INSTANCES));
  const rooms = Array.from({ length: ROOMS }, (_, index) => enter(`room ${index}`, servers.ports));
  try {
    await until(() => rooms.every(isWhole));
    await FAULTS[fault](servers, rooms);
    const began = performance.now();
    await until(() => rooms.every(isWhole));
    return performance.now() - began;
  } finally {
    for (const client of rooms.flat()) client.close();
    await servers.end();
  }
}

/** Connects one client to each instance, with failover as if behind a load balancer. */
function enter(name, ports) {
  return ports.map((_, index) => {
    class Balanced extends WebSocket {
      constructor(url, protocol) {
        super(url.replace('any', `127.0.0.1:${ports[index % ports.length]}`), protocol);
      }
    }
    return connectSignaling({ url: 'ws://any/v1', room: roomIdOf(name), WebSocket: Balanced });
  });
}

/** Whether every client in the room sees all the others. */
const isWhole = (room) =>
  room.every((client) => room.every((other) => other === client || isSeen(client, other)));

const isSeen = ({ peers }, { peer }) => peers.has(peer) && !peers.get(peer).away;
