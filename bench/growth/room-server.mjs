// @ts-check
// A room's server in a process of its own, which reports its memory and its CPU time when asked.
import { createRoomServer, roomIdOf } from '@doyen/room/node';
import { heapBytes } from '../../test-support/heap.mjs';
import { BOARD } from './room-board.mjs';

const directory = /** @type {string} */ (process.env['DIRECTORY']);
const rooms = createRoomServer({ ...BOARD, directory, authorize: () => true });

/** @type {Record<string, (room: string) => unknown>} */
const COMMANDS = {
  memory: () => heapBytes().bytes,
  cpu: () => (process.cpuUsage().user + process.cpuUsage().system) / 1000,
  read: async (room) => void (await rooms.read(roomIdOf(room))),
};

process.on('disconnect', () => process.exit());
process.on('message', async (message) => {
  const [command = '', room = ''] = String(message).split(' ');
  process.send?.({ result: await COMMANDS[command]?.(room) });
});
process.send?.({ port: (await rooms.listen()).port });
