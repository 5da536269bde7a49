import { randomBytes } from 'node:crypto';
import net from 'node:net';
import { join } from '@doyen/core';
import { joinRoom } from '@doyen/room';
import { WebSocket } from 'ws';
import { instancePrefixOf } from '../../packages/room/dist/replicated/protocol/users.js';
import { roomServer } from '../../packages/room/dist/transport/room-endpoint.js';
import { BOARD } from './board.mjs';

const { PORT } = process.env;

/** Joins a room as an ordinary page. */
export async function visit(cluster, user) {
  const room = await joinRoom({ ...BOARD, ...accessOf(user), cluster, persist: false });
  ignoreFaults(room.node);
  return room;
}

/**
 * Keeps a room open on the server without downloading its state. An ordinary page does about as
 * much work as the server, so a process with many of them would stall before the server does.
 */
export async function occupy(cluster, user) {
  const ignore = () => undefined;
  const transport = roomServer({ ...accessOf(user), onAdmitted: ignore, onDenied: ignore });
  const node = await join({ cluster, transport, instancePrefix: instancePrefixOf(user) });
  ignoreFaults(node);
  return node;
}

/** Makes a small call, and resolves to the room's count once the server has saved it. */
export function add(room) {
  return room.actions.add(undefined, { final: true });
}

/** Asks for a WebSocket to a random room, and hangs up without presenting a token. */
export function sendEmptyUpgrade() {
  const request = [
    `GET /rooms/${randomBytes(32).toString('base64url')} HTTP/1.1`,
    `Host: 127.0.0.1:${PORT}`,
    'Connection: Upgrade',
    'Upgrade: websocket',
    'Sec-WebSocket-Version: 13',
    `Sec-WebSocket-Key: ${randomBytes(16).toString('base64')}`,
  ];
  const socket = net.connect(Number(PORT), '127.0.0.1');
  socket.on('error', () => socket.destroy());
  socket.write(`${request.join('\r\n')}\r\n\r\n`, () => socket.destroy());
}

/** Starts `length` tasks together, and resolves to their results. */
export function inParallel(length, task) {
  return Promise.all(Array.from({ length }, (_, index) => task(index)));
}

function accessOf(user) {
  return { server: `ws://127.0.0.1:${PORT}/rooms`, WebSocket, user, token: () => user };
}

/** A stalled server causes faults, which would be logged without a listener. */
function ignoreFaults(node) {
  node.addEventListener('fault', () => undefined);
}
