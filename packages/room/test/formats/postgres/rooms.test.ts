import { importRooms } from '@doyen/room/node';
import pg from 'pg';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { startPostgres } from '../../../../../test-support/brokers/postgres.mjs';
import { restoreDatabase, restoreFolder } from '../../../../../test-support/formats/restore.ts';
import {
  EXPORTED,
  expectListedAndRead,
  expectRoomsIntact,
  listen,
  startServer,
} from '../visits.ts';

const postgres = await startPostgres();
afterAll(() => postgres.close());

function connect(connectionString: string): pg.Pool {
  const pool = new pg.Pool({ connectionString });
  onTestFinished(() => pool.end());
  return pool;
}

it('lists, reads and serves the rooms in the tables of 0.1', async () => {
  const database = connect(await restoreDatabase(postgres, '0.1/server-postgres'));
  const rooms = startServer({ database });
  await expectListedAndRead(rooms);
  await expectRoomsIntact(await listen(rooms), '0.1/server-postgres-visitor');

  // A server creates missing tables. If these were renamed, it would not see older instances.
  for (const table of ['instances', 'claims']) {
    expect((await database.query(`select from doyen.${table}`)).rowCount).toBeGreaterThan(0);
  }
});

it('imports a folder of 0.1', async () => {
  const database = connect(await postgres.createDatabase());
  const directory = await restoreFolder('0.1/server-folder');
  const { copied } = await importRooms({ directory, database });
  expect(copied.sort()).toEqual(EXPORTED.map(({ roomId }) => roomId).sort());

  const rooms = startServer({ database });
  await expectListedAndRead(rooms);
  await expectRoomsIntact(await listen(rooms), '0.1/server-folder-visitor');
});
