// A Worker whose rooms tests can inspect and inject faults into, through requests to /control.
import { deleteRoom, durableRoom, handleRoom, removeMembers } from '@doyen/room/cloudflare';
import { optionsOf, probes } from '../server/probes.js';

let isStorageDown = false;

export class Room extends durableRoom(optionsOf) {
  constructor(ctx, env) {
    super(ctx, env);
    const transaction = ctx.storage.transaction.bind(ctx.storage);
    ctx.storage.transaction = (work) => {
      if (isStorageDown === 'hanging') return new Promise(() => undefined);
      return isStorageDown ? Promise.reject(new Error('Disk error')) : transaction(work);
    };
  }

  async stored() {
    const entries = [...(await this.ctx.storage.list())];
    return JSON.stringify(entries.map((each) => (each[0] === 'doyen-deleted' ? 'marker' : each)));
  }

  async setEpoch(text) {
    for (const key of (await this.ctx.storage.list({ prefix: 'doyen:' })).keys())
      await this.ctx.storage.put(key, new TextEncoder().encode(text));
  }
}

export default {
  async fetch(request, { ROOMS }) {
    if (new URL(request.url).pathname !== '/control') return handleRoom(request, ROOMS);
    const [command, room, value] = await request.json();
    const commands = {
      ...probes,
      setStorageDown: () => (isStorageDown = value),
      stored: () => ROOMS.getByName(room).stored(),
      setEpoch: () => ROOMS.getByName(room).setEpoch(value),
      remove: () => removeMembers(ROOMS, { roomId: room, user: value }),
      removeMatching: () => removeMembers(ROOMS, value),
      delete: () => deleteRoom(ROOMS, value ?? room),
      deleteForRefill: () => deleteRoom(ROOMS, room, { refill: true }),
    };
    const result = await Promise.resolve(commands[command](room, value)).catch(String);
    return Response.json(result ?? null);
  },
};
