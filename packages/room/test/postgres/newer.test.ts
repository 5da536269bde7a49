// What a later release's server might store, as this one finds it after a rollback.
import { readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileStore } from '@doyen/core/store';
import pg from 'pg';
import { afterAll, expect, type TestContext, test, vi } from 'vitest';
import { startPostgres } from '../../../../test-support/brokers/postgres.mjs';
import { filesIn, NEWER } from '../../../../test-support/formats/newer.ts';
import { createRoomServer, importRooms, roomIdOf } from '../../src/node/index.ts';
import { keysOf } from '../../src/server/keys.ts';
import { actions, createFolder, SOON, visitorsOf } from '../server/site.ts';

const ROOM = roomIdOf('list');
const postgres = await startPostgres();
afterAll(() => postgres.close());

/** A folder or a database, in which the room has one item. */
async function setUp(context: TestContext, kind: 'directory' | 'database') {
  const directory = createFolder(context);
  const database = new pg.Pool({ connectionString: await postgres.createDatabase() });
  context.onTestFinished(() => database.end());

  function create() {
    const onError = vi.fn();
    const storage = kind === 'directory' ? { directory } : { database };
    const options = { initial: [] as string[], actions, authorize: () => true, onError };
    const rooms = createRoomServer({ ...options, ...storage });
    context.onTestFinished(() => rooms.close());
    return { rooms, errors: () => onError.mock.calls.map(([error]) => error) };
  }

  async function start() {
    const { rooms, errors } = create();
    const { visit } = visitorsOf((await rooms.listen()).port, context);
    async function expectRefusal() {
      const waiting = new AbortController();
      const visitor = visit('bob', { signal: waiting.signal }).catch(() => 'never shown');
      await expect.poll(errors, SOON).toContainEqual(expect.objectContaining(NEWER));
      await expect(rooms.read(ROOM)).rejects.toMatchObject(NEWER);
      waiting.abort();
      expect(await visitor).toBe('never shown');
    }
    return { rooms, visit, expectRefusal };
  }

  const first = await start();
  const ann = await first.visit('ann');
  await ann.actions.add('kept', { final: true });
  await ann.node.leave();
  await first.rooms.close();

  const rows = async (table: string) => (await database.query(`table doyen.${table}`)).rows;
  return { directory, folder: path.join(directory, ROOM), database, rows, create, start };
}

test("R41: a folder's newer journal closes only that room, and stops an import", async (context) => {
  const { directory, folder, database, start } = await setUp(context, 'directory');
  await fileStore(path.join(folder, 'room')).journal(keysOf('list').journal).append('{"format":2}');
  const file = path.join(folder, String(readdirSync(folder).find((name) => /journal$/.test(name))));
  const newer = readFileSync(file);

  const { rooms, visit, expectRefusal } = await start();
  await expectRefusal();
  await (await visit('cat', { cluster: 'other' })).actions.add('fine', { final: true });
  await rooms.close();
  await expect(importRooms({ directory, database })).rejects.toMatchObject(NEWER);
  expect(readFileSync(file)).toEqual(newer);
});

test('D47a: a subfolder with a newer layout is listed, and not started again', async (context) => {
  const { folder, start } = await setUp(context, 'directory');
  for (const name of readdirSync(folder)) {
    renameSync(path.join(folder, name), path.join(folder, `${name}.2`));
  }
  writeFileSync(path.join(folder, 'name.json'), '{"format":2,"name":"list"}');
  const newer = filesIn(folder);

  const { rooms, expectRefusal } = await start();
  await expectRefusal();
  expect((await rooms.list().next()).value).toEqual({ roomId: ROOM, cluster: undefined });
  expect(filesIn(folder)).toEqual(newer);
});

test('D47a: a folder with a newer layout is not served or imported', async (context) => {
  const { directory, database, create } = await setUp(context, 'directory');
  writeFileSync(path.join(directory, 'format.json'), '{"format":2}');
  const newer = filesIn(directory);

  const { rooms } = create();
  await expect(rooms.listen()).rejects.toMatchObject(NEWER);
  await expect(rooms.deleteRoom(ROOM)).rejects.toMatchObject(NEWER);
  await rooms.close();
  await expect(importRooms({ directory, database })).rejects.toMatchObject(NEWER);
  expect(filesIn(directory)).toEqual(newer);
});

test('R41: a newer journal in PostgreSQL is refused and kept', async (context) => {
  const { database, rows, start } = await setUp(context, 'database');
  await database.query(`update doyen.entries set entry = '"{\\"format\\":2,' || substr(entry, 3)`);
  const newer = await rows('entries');

  await (await start()).expectRefusal();
  expect(await rows('entries')).toEqual(newer);
});

test('D47a: a newer schema is refused, and its missing tables are not created', async (context) => {
  const { directory, database, rows, start } = await setUp(context, 'database');
  expect(await rows('format')).toEqual([{ format: 1 }]);
  await database.query('update doyen.format set format = 2');
  await database.query('alter table doyen.entries rename to journals');
  await database.query('alter table doyen.instances rename to servers');

  const { rooms, expectRefusal } = await start();
  await expectRefusal();
  await expect(rooms.list().next()).rejects.toMatchObject(NEWER);
  await expect(rooms.deleteRoom(ROOM)).rejects.toMatchObject(NEWER);
  await expect(importRooms({ directory, database })).rejects.toMatchObject(NEWER);
  for (const table of ['entries', 'instances']) {
    await expect(rows(table)).rejects.toThrow('does not exist');
  }
});

test('D47a: a running server writes nothing more after a migration', async (context) => {
  const { database, rows, start } = await setUp(context, 'database');
  const { visit, expectRefusal } = await start();
  const ann = await visit('ann');
  await database.query(`
    begin; lock doyen.claims; delete from doyen.claims; update doyen.format set format = 2; commit`);
  const newer = await rows('entries');

  await expect(ann.actions.add('late', { final: true })).rejects.toThrow();
  await expectRefusal();
  expect(await rows('entries')).toEqual(newer);
});
