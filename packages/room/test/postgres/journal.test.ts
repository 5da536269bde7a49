import { journalContract, storeContract } from '@doyen/core/testing';
import pg from 'pg';
import { afterAll, describe, expect, it } from 'vitest';
import { startPostgres } from '../../../../test-support/brokers/postgres.mjs';
import { Database } from '../../src/node/postgres/database.ts';
import { PostgresStorage } from '../../src/node/postgres/storage.ts';
import type { Ownership } from '../../src/server/ownership.ts';

const postgres = await startPostgres();
const pool = new pg.Pool({ connectionString: await postgres.createDatabase() });
const errors: unknown[] = [];
const instances = ['a', 'b', 'c', 'd'].map((id) => {
  const self = { id, url: () => null, hasRooms: () => true, onError: errors.push.bind(errors) };
  return new PostgresStorage(pool, self);
});
const [storage] = instances as [PostgresStorage];
afterAll(async () => {
  await Promise.all(instances.map((instance) => instance.close()));
  await pool.end();
  await postgres.close();
});

const REQUEST = { cluster: 'list', deadline: { timeoutMs: 5000 }, onLost: () => undefined };
const acquire = async (room: string = crypto.randomUUID()) =>
  (await storage.acquire(room, REQUEST)) as Ownership;

it('D42: of instances that start together on an empty database, one gets a room', async () => {
  const results = await Promise.all(instances.map((each) => each.acquire('room', REQUEST)));
  expect([results.filter(Boolean).length, errors]).toEqual([1, []]);
});

journalContract({
  suite: { describe, it },
  async setup() {
    const { store, erase } = await acquire();
    return { open: (key) => store.journal(key), erase: () => erase({ refill: true }) };
  },
});

storeContract({
  suite: { describe, it },
  async setup() {
    const { store } = await acquire();
    return { open: () => store };
  },
});

it('D41: no kind of write succeeds under an ownership that has been replaced', async () => {
  const old = await acquire('replaced');
  const journal = old.store.journal('key');
  const record = Uint8Array.of(1);
  await journal.append('kept');
  await old.store.write('key', record, null);
  const { store } = await acquire('replaced');
  for (const write of [
    () => journal.append('late'),
    () => journal.compact('late'),
    () => journal.delete(),
    () => old.store.write('key', Uint8Array.of(2), record),
    () => old.store.write('other', record, null),
    () => old.erase({}),
    () => old.erase({ refill: true }),
  ])
    await expect(write()).rejects.toThrow('lost its claim');
  await old.release();
  expect(await store.journal('key').append('new')).toEqual(['kept', 'new']);
  expect([await store.read('key'), await store.read('other')]).toEqual([record, null]);
});

it('D41: a journal does not continue after entries that the database has lost', async () => {
  const { store } = await acquire('failover');
  const journal = store.journal('key');
  for (const entry of ['a', 'b', 'c', 'd']) await journal.append(entry);
  await pool.query("delete from doyen.entries where room = 'failover' and position = 4");
  await expect(journal.append('e')).rejects.toMatchObject({ code: 'storage-failed' });
  await pool.query("delete from doyen.entries where room = 'failover' and position = 2");
  await expect(store.journal('key').read()).rejects.toMatchObject({ code: 'storage-corrupt' });
});

it("hides its tables from Supabase's API, but not from a backup", async () => {
  const other = new pg.Pool({ connectionString: await postgres.createDatabase() });
  await other.query(`create role anon; create role backup in role pg_read_all_data;
    alter default privileges grant all on tables to anon`);
  await new Database(other).query('table doyen.entries');
  const client = await other.connect();
  for (const table of ['instances', 'claims', 'records', 'entries']) {
    const read = (role: string) =>
      client.query(`set role ${role}; set row_security = off; table doyen.${table}`);
    await expect(read('anon')).rejects.toThrow('permission denied');
    await read('backup');
  }
  client.release();
  await other.end();
});
