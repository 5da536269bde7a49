// Databases whose settings differ from PostgreSQL's defaults.
import pg from 'pg';
import { afterAll, expect, type TestContext, test } from 'vitest';
import { startPostgres } from '../../../../test-support/brokers/postgres.mjs';
import { createRoomServer } from '../../src/node/index.ts';
import { actions, SOON, visitorsOf } from '../server/site.ts';

const postgres = await startPostgres();
afterAll(() => postgres.close());

/** Starts a server on a new database, with the given settings for its connections. */
async function start(context: TestContext, { encoding = 'UTF8', options = '' }) {
  const url = new URL(await postgres.createDatabase());
  const admin = new pg.Pool({ connectionString: url.href });
  url.pathname += '_custom';
  await admin.query(
    `create database ${url.pathname.slice(1)} template template0 encoding '${encoding}'`,
  );
  await admin.end();

  const database = new pg.Pool({ connectionString: url.href, options });
  const errors: string[] = [];
  const onError = (error: unknown) => void errors.push(String(error));
  const definition = { initial: [] as string[], actions, authorize: () => true };
  const rooms = createRoomServer({ ...definition, database, onError });
  context.onTestFinished(() => rooms.close().then(() => database.end()));
  return { ...visitorsOf((await rooms.listen()).port, context), errors };
}

test.for([
  [{ options: '-c default_transaction_isolation=serializable' }, 'isolation is serializable'],
  [{ options: '-c default_transaction_isolation=repeatable\\ read' }, 'is repeatable read'],
  [{ encoding: 'LATIN1' }, 'encoding is LATIN1'],
] as const)(
  'D47b: a server refuses %j by name when it starts',
  async ([settings, name], context) => {
    const { errors } = await start(context, settings);
    await expect.poll(() => errors, SOON).toContainEqual(expect.stringContaining(name));
  },
);

test('D47b: SQL_ASCII, which converts nothing, stores any text', async (context) => {
  const { visit, errors } = await start(context, { encoding: 'SQL_ASCII' });
  const ann = await visit('ann');
  await ann.actions.add('it’s', { final: true });
  expect([ann.value, errors]).toEqual([['it’s'], []]);
});
