import { it, onTestFinished } from 'vitest';
import { emptyFolder } from '../../../../test-support/formats/restore.ts';
import { samples } from '../../../../test-support/formats/samples.ts';
import { startWorkerd } from '../../../../test-support/programs/workerd.mjs';
import { expectRoomsIntact } from './visits.ts';

/** Fills the objects' storage. It has none of Doyen's code, which could otherwise rename a key. */
const restoringWorker = (rows: unknown) => `
  import { DurableObject } from 'cloudflare:workers';
  export class Room extends DurableObject {
    put(key, value) {
      return this.ctx.storage.put(key, value.bytes ? Uint8Array.from(value.bytes) : value);
    }
  }
  export default {
    async fetch(request, { ROOMS }) {
      for (const [name, key, value] of ${JSON.stringify(rows, withBytesAsArrays)})
        await ROOMS.get(ROOMS.idFromName(name)).put(key, value);
      return new Response();
    },
  };`;

const ROOM_WORKER = `
  import { durableRoom, handleRoom } from '@doyen/room/cloudflare';
  import { shop } from './shop.ts';
  export class Room extends durableRoom(() => ({ ...shop, authorize: () => true })) {}
  export default { fetch: (request, env) => handleRoom(request, env.ROOMS) };`;

it('serves the rooms that durableRoom() of 0.1 stored', async () => {
  const folder = await emptyFolder();
  const restorer = await deploy(folder, restoringWorker(samples('0.1/server-durable-room')));
  await fetch(`http://127.0.0.1:${restorer.port}`);
  await restorer.kill();

  const { port } = await deploy(folder, ROOM_WORKER);
  await expectRoomsIntact(`ws://127.0.0.1:${port}/rooms`, '0.1/server-durable-room-visitor');
});

async function deploy(folder: string, contents: string) {
  const source = { stdin: { contents, resolveDir: import.meta.dirname } };
  const worker = await startWorkerd({ folder, source, objects: { ROOMS: 'Room' } });
  onTestFinished(() => worker.kill());
  return worker;
}

function withBytesAsArrays(_key: string, value: unknown): unknown {
  return value instanceof Uint8Array ? { bytes: [...value] } : value;
}
