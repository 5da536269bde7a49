// What an operator does around a deleted room.
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import pg from 'pg';
import { afterAll, expect, type TestContext, test } from 'vitest';
import { startPostgres } from '../../../../test-support/brokers/postgres.mjs';
import { createRoomServer, importRooms, roomIdOf } from '../../src/node/index.ts';
import { actions, createFolder, visitorsOf } from '../server/site.ts';

const ROOM = roomIdOf('list');
const postgres = await startPostgres();
afterAll(() => postgres.close());

async function setUp(context: TestContext) {
  const database = new pg.Pool({ connectionString: await postgres.createDatabase() });
  context.onTestFinished(() => database.end());

  async function start(storage: object) {
    const options = { initial: [] as string[], actions, authorize: () => true };
    const rooms = createRoomServer({ ...options, ...storage, onError: () => undefined });
    context.onTestFinished(() => rooms.close());
    return { rooms, ...visitorsOf((await rooms.listen()).port, context) };
  }

  async function fill(storage: object) {
    const { rooms, visit } = await start(storage);
    const ann = await visit('ann');
    await ann.actions.add('kept', { final: true });
    await ann.node.leave();
    await rooms.close();
  }

  async function remove(storage: object) {
    const { rooms } = await start(storage);
    await rooms.deleteRoom(ROOM);
    expect([await rooms.read(ROOM), (await rooms.list().next()).done]).toEqual([undefined, true]);
    await rooms.close();
  }

  return { directory: createFolder(context), database, start, fill, remove };
}

test("D6a: a folder's backup beats its marker", async (context) => {
  const { directory, start, fill, remove } = await setUp(context);
  const [folder, backup] = [path.join(directory, ROOM), createFolder(context)];
  await fill({ directory });
  cpSync(folder, backup, { recursive: true });
  await remove({ directory });
  // Later releases must find the marker under this name.
  expect(readdirSync(directory).sort()).toEqual([`${ROOM}.deleted`, 'lock'].sort());

  cpSync(backup, folder, { recursive: true });
  expect((await (await start({ directory })).visit('bob')).value).toEqual(['kept']);
});

test("D6a: a database's backup beats its marker", async (context) => {
  const { database, start, fill, remove } = await setUp(context);
  await fill({ database });
  await database.query(
    'create table e as table doyen.entries; create table r as table doyen.records',
  );
  await remove({ database });
  // Later releases must find the marker under this key.
  expect((await database.query('select key from doyen.records')).rows).toEqual([
    { key: '"deleted"' },
  ]);

  await database.query('insert into doyen.entries table e; insert into doyen.records table r');
  const { rooms, visit } = await start({ database });
  expect([(await rooms.read(ROOM))?.value, (await visit('bob')).value]).toEqual([
    ['kept'],
    ['kept'],
  ]);
});

test('D6a: a room that was deleted before an import stays closed', async (context) => {
  const { directory, database, start, fill, remove } = await setUp(context);
  await fill({ directory });
  await remove({ directory });
  expect(await importRooms({ directory, database })).toMatchObject({ copied: [], damaged: [] });

  const { rooms, visit } = await start({ database });
  await expect(visit('ann')).rejects.toMatchObject({ code: 'removed' });
  await expect(rooms.deleteRoom(ROOM, { refil: true } as never)).rejects.toThrow('"refil"');
});

test('D6a: an import does not close a damaged room that was restored beside its marker', async (context) => {
  const { directory, database, start, fill } = await setUp(context);
  await fill({ directory });
  const folder = path.join(directory, ROOM);
  const file = path.join(folder, String(readdirSync(folder).find((name) => /journal$/.test(name))));
  writeFileSync(file, `damage${readFileSync(file, 'utf8')}`);
  writeFileSync(`${folder}.deleted`, '');
  expect(await importRooms({ directory, database })).toMatchObject({ damaged: [ROOM] });

  expect((await (await start({ database })).visit('ann')).status).toBe('connected');
});
