import { readFileSync } from 'node:fs';
import { Socket } from 'node:net';
import pg from 'pg';
import { afterAll, describe, expect, expectTypeOf, it, onTestFinished, vi } from 'vitest';
import { startPostgres } from '../../../../../test-support/brokers/postgres.mjs';
import { root } from '../../../../../test-support/programs/workspace.mjs';
import { withResolvers } from '../../../src/base/promise.ts';
import { type FunctionFence, postgresFence } from '../../../src/fence/index.ts';
import { type FenceHarness, fenceContract } from '../../../src/testing/contracts/fence-contract.ts';
import { token } from '../token.ts';

// These tests share one database and restart it, so they must not run concurrently.
const postgres = await startPostgres();
afterAll(() => postgres.close());
const connectionString = await postgres.createDatabase();

const SOON = { timeout: 20_000 };
const OTHERS = `FROM pg_stat_activity
  WHERE datname = current_database() AND backend_type = 'client backend' AND pid <> pg_backend_pid()`;

/** Creates an empty list of strings, and a fence for it. */
async function setUp() {
  /** Returns a fence with a pool of its own, as another process would have. */
  function replica(config: pg.PoolConfig = {}) {
    const pool = new pg.Pool({ connectionString, ...config });
    onTestFinished(async () => {
      expect(pool.totalCount - pool.idleCount, 'leaked connections').toBe(0);
      await pool.end();
    });
    return { pool, fence: postgresFence({ pool, key: 'list' }) };
  }

  async function sql(text: string) {
    const client = new pg.Client({ connectionString });
    await client.connect();
    return (await client.query(text).finally(() => client.end())).rows;
  }

  await sql('DROP TABLE IF EXISTS list, doyen_fences; CREATE TABLE list (id serial, text text)');
  return {
    ...replica(),
    replica,
    sql,
    effects: async () => (await sql('SELECT text FROM list ORDER BY id')).map(({ text }) => text),
    disconnect: () => sql(`SELECT pg_terminate_backend(pid) ${OTHERS}`),
    expectConnections: (condition: string, count: number) =>
      expect.poll(() => sql(`SELECT ${OTHERS} AND ${condition}`), SOON).toHaveLength(count),
  };
}

function append(client: pg.PoolClient, text: string) {
  return client.query('INSERT INTO list (text) VALUES ($1)', [text]);
}

/** Starts an effect in epoch 1 that writes, and then holds the row until `finish()` is called. */
async function hold(fence: FunctionFence<pg.PoolClient>) {
  const [started, finished] = [withResolvers<void>(), withResolvers<void>()];
  const call = fence.admit(token(1), async (client) => {
    await append(client, 'held');
    started.resolve();
    await finished.promise;
  });

  await Promise.race([started.promise, call]);
  return { call, finish: finished.resolve };
}

function failure(text: string) {
  return { code: 'fence-failed', message: expect.stringContaining(text) };
}

describe('X3: the PostgreSQL fence', () => {
  fenceContract({
    suite: { describe, it },
    capabilities: { timeoutMs: 120_000 },
    async setup(): Promise<FenceHarness> {
      const { replica, effects } = await setUp();
      return {
        effects,
        restart: () => postgres.crash().then(postgres.start),
        client() {
          const { fence } = replica();
          return {
            fence,
            append: (given, text) => fence.admit(given, (client) => append(client, text)),
            appendAndFail: (given, text) =>
              fence.admit(given, (client) => append(client, text).then(() => client.query('?'))),
          };
        },
      };
    },
  });
});

describe('transactions', () => {
  it('X5: passes a client of pg, returns the result, and leaves the connection as it was', async () => {
    const { fence, pool } = await setUp();
    const statement = `SELECT pg_backend_pid() AS pid,
      current_setting('idle_in_transaction_session_timeout') AS timeout`;
    const { rows } = await fence.admit(token(1), (client) => {
      expectTypeOf(client).toEqualTypeOf<pg.PoolClient>();
      return client.query(statement);
    });

    expect(rows[0].timeout).toBe('5s');
    expect((await pool.query(statement)).rows).toEqual([{ pid: rows[0].pid, timeout: '0' }]);
  });

  it('X1: keys have separate marks, and cluster also applies to the first token', async () => {
    const { fence, pool } = await setUp();
    await fence.open(token(9));
    const other = postgresFence({ pool, key: "o'ther", cluster: 'mine' });
    await expect(other.open(token(5))).rejects.toMatchObject({ verdict: 'foreign' });
    expect(await other.highestEpoch()).toBe(0);

    await other.open(token(2, 'x', 'mine'));
    expect([await fence.highestEpoch(), await other.highestEpoch()]).toEqual([9, 2]);
  });

  it('X5: a successor waits for a running effect, even if the default is SERIALIZABLE', async () => {
    const { fence, replica, effects, expectConnections } = await setUp();
    const successor = replica({ options: '-c default_transaction_isolation=serializable' });
    await fence.open(token(1));
    const held = await hold(fence);
    const next = successor.fence.admit(token(2), (client) => append(client, 'next'));
    await expectConnections("wait_event_type = 'Lock'", 1);

    held.finish();
    await Promise.all([held.call, next]);
    expect(await effects()).toEqual(['held', 'next']);
  });

  it('X5: waiting calls stay out of the database, where each could block a successor', async () => {
    const { fence, pool } = await setUp();
    await Promise.all(Array.from({ length: 8 }, () => fence.open(token(1))));
    expect(pool.totalCount).toBe(1);
  });

  it('X5a: when one branch of an effect throws, the other commits nothing', async () => {
    const { fence, effects } = await setUp();
    let branch: Promise<unknown> | undefined;
    const call = fence.admit(token(1), (client) => {
      branch = append(client, 'first').then(() => append(client, 'second'));
      return Promise.all([branch, Promise.reject(new Error('no stock'))]);
    });

    await expect(call).rejects.toThrow('no stock');
    await expect(branch).rejects.toThrow();
    expect([await effects(), await fence.highestEpoch()]).toEqual([[], 0]);
  });

  it.each<[string, (client: pg.PoolClient) => unknown, string]>([
    ['swallows a failure', (client) => client.query('SELECT 1/0').catch(String), 'a statement'],
    [
      'swallows a failure that never reaches the server',
      (client) => client.query('SELECT $1::jsonb', [{ count: 1n }]).catch(String),
      'a statement',
    ],
    ['rolls back', (client) => client.query('ROLLBACK'), "ended the fence's transaction"],
    [
      'rolls back and goes on writing',
      (client) => client.query('ROLLBACK').then(() => append(client, 'unfenced')),
      "ended the fence's transaction",
    ],
    [
      'starts another transaction',
      (client) => client.query('ROLLBACK; BEGIN').then(() => append(client, 'unfenced')),
      "ended the fence's transaction",
    ],
    [
      "nests a transaction, like an ORM's transaction(),",
      (client) => client.query({ text: 'begin' }).then(() => client.query('commit')),
      'already runs in a transaction',
    ],
    ['releases its client', (client) => client.release(), 'released its client'],
  ])('X5a, X5b: an effect that %s fails and commits nothing', async (_name, misuse, message) => {
    const { fence, effects } = await setUp();
    const call = fence.admit(token(2), async (client) => {
      await append(client, 'lost');
      await misuse(client);
    });
    await expect(call).rejects.toMatchObject(failure(message));

    await fence.admit(token(1), (client) => append(client, 'kept'));
    expect(await effects()).toEqual(['kept']);
  });

  it('X5a: an effect can recover from a failed statement with a savepoint', async () => {
    const { fence, effects } = await setUp();
    await fence.admit(token(1), async (client) => {
      await client.query('SAVEPOINT attempt');
      await client.query('SELECT 1/0').catch(() => client.query('ROLLBACK TO attempt'));
      await append(client, 'kept');
    });
    expect(await effects()).toEqual(['kept']);
  });

  it("X5b: an effect that commits fails, and does not lower its successor's mark", async () => {
    const { fence, replica } = await setUp();
    await fence.open(token(1));
    const call = fence.admit(token(2), async (client) => {
      await client.query('COMMIT');
      expect(await fence.highestEpoch()).toBe(2);
      await replica().fence.open(token(3));
    });

    await expect(call).rejects.toMatchObject(failure("ended the fence's transaction"));
    expect(await fence.highestEpoch()).toBe(3);
  });

  it("X5b: a client that outlives its effect cannot write in the next one's transaction", async () => {
    const { fence, effects } = await setUp();
    const kept = await fence.admit(token(1), (client) => client);
    await fence.admit(token(2), async () => {
      await expect(append(kept, 'late')).rejects.toMatchObject(failure('after its effect'));
    });
    expect(await effects()).toEqual([]);
  });
});

describe('lost connections', () => {
  it('X5c: an effect that hangs blocks neither its successor nor its own fence', async () => {
    const { fence, replica, effects } = await setUp();
    const { call } = await hold(fence);
    await replica().fence.admit(token(2), (client) => append(client, 'next'));

    await expect(call).rejects.toMatchObject(failure('idle for 5 s'));
    await fence.open(token(3));
    expect(await effects()).toEqual(['next']);
  });

  it('X5d: rejects a call that loses its connection, and serves the next one', async () => {
    const { fence, effects, disconnect } = await setUp();
    const { call } = await hold(fence);
    await disconnect();
    await expect(call).rejects.toMatchObject(failure('the connection was lost'));

    await fence.admit(token(1), (client) => append(client, 'next'));
    expect(await effects()).toEqual(['next']);
  });

  // Vitest fails the run if this test or the next one causes an uncaught exception.
  it('X5d: survives the loss of an idle connection', async () => {
    const { fence, pool, disconnect } = await setUp();
    await fence.open(token(1));
    await disconnect();
    await expect.poll(() => pool.totalCount, SOON).toBe(0);
    expect(await fence.highestEpoch()).toBe(1);
  });

  it('X5d: survives a connection whose greeting and termination are read together', async () => {
    const { replica, disconnect, expectConnections } = await setUp();
    const socket = new Socket().pause();
    const { fence } = replica({ stream: () => socket, application_name: 'paused' });
    const call = fence.open(token(1));
    await expectConnections("application_name = 'paused' AND wait_event = 'ClientRead'", 1);
    await disconnect();
    await expectConnections("application_name = 'paused'", 0);

    socket.resume();
    await expect(call).rejects.toThrow(/connection/i);
  });

  it('X5d: fences and calls that share a pool do not pile up listeners', async () => {
    const { pool } = await setUp();
    const countListeners = () =>
      postgresFence({ pool, key: 'list' }).admit(token(1), (client) => [
        pool.listenerCount('error'),
        pool.listenerCount('acquire'),
        client.listenerCount('error'),
      ]);
    const first = await countListeners();
    expect(await countListeners()).toEqual(first);
  });
});

it('X5b: refuses a client without getTransactionStatus(), and writes nothing', async () => {
  const { fence, pool, effects } = await setUp();
  pool.on('connect', (client) => Object.assign(client, { getTransactionStatus: undefined }));

  await expect(fence.admit(token(1), (client) => append(client, 'a'))).rejects.toMatchObject({
    code: 'unsupported',
    message: expect.stringContaining('pg 8.21 or later'),
  });
  expect([await effects(), await fence.highestEpoch()]).toEqual([[], 0]);
});

describe('the table', () => {
  it('X5e: six replicas can create it together', async () => {
    const { replica, sql } = await setUp();
    const fences = Array.from({ length: 6 }, () => replica().fence);
    for (let round = 0; round < 5; round += 1) {
      await Promise.all(fences.map((fence) => fence.open(token(1))));
      expect(await sql('SELECT * FROM doyen_fences')).toEqual([{ key: 'list', mark: token(1) }]);
      await sql('DROP TABLE doyen_fences');
    }
  });

  it("X5e: a role without CREATE is told the guide's statement, and works once it has run", async () => {
    const guide = readFileSync(`${root}/docs/guide/quorums-and-fencing.md`, 'utf8');
    const statement = /```sql\n(.*);\n```/.exec(guide)?.[1];
    const { replica, sql } = await setUp();
    await sql('CREATE ROLE app; REVOKE CREATE ON SCHEMA public FROM PUBLIC');
    const { fence } = replica({ options: '-c role=app' });
    expect(await fence.highestEpoch()).toBe(0);
    await expect(fence.open(token(1))).rejects.toMatchObject(failure(`"${statement}"`));

    await sql(`${statement}; GRANT SELECT, INSERT, UPDATE ON doyen_fences TO app`);
    for (const epoch of [1, 2]) await fence.open(token(epoch));
    expect(await fence.highestEpoch()).toBe(2);
  });

  it.each([
    ['has no table', ''],
    [
      'has a table of its own',
      'CREATE TABLE tenant.doyen_fences (LIKE doyen_fences INCLUDING ALL)',
    ],
  ])(
    'X5g: a stale leader is refused after SET search_path to a schema that %s',
    async (_, more) => {
      const { fence, pool, replica, sql } = await setUp();
      await fence.open(token(1));
      await sql(`DROP SCHEMA IF EXISTS tenant CASCADE; CREATE SCHEMA tenant; ${more}`);
      await fence.admit(token(1), (client) => client.query('SET search_path = tenant'));
      await replica().fence.open(token(2));

      for (const each of [fence, postgresFence({ pool, key: 'list' })]) {
        await expect(each.open(token(1))).rejects.toMatchObject({ verdict: 'stale' });
        expect(await each.highestEpoch()).toBe(2);
      }
      await fence.open(token(3));
      expect(await sql('SELECT mark FROM doyen_fences')).toEqual([{ mark: token(3) }]);
      expect(await sql("SELECT FROM pg_tables WHERE schemaname = 'tenant'")).toHaveLength(
        more ? 1 : 0,
      );
    },
  );

  it('X5g: a fence that has only read its table keeps to it', async () => {
    const { fence, pool, replica, sql } = await setUp();
    await sql('DROP SCHEMA IF EXISTS tenant CASCADE; CREATE SCHEMA tenant');
    await replica().fence.open(token(2));
    await fence.highestEpoch();
    await pool.query('SET search_path = tenant');
    await expect(fence.open(token(1))).rejects.toMatchObject({ verdict: 'stale' });
  });

  it('X5g: staging and production can have a table each, in two schemas', async () => {
    const { fence, replica, sql } = await setUp();
    await sql('CREATE SCHEMA "Staging.1"');
    await fence.open(token(9));
    const staging = replica({ options: '-c search_path="Staging.1"' }).fence;
    for (const epoch of [1, 2]) await staging.open(token(epoch));
    expect([await fence.highestEpoch(), await staging.highestEpoch()]).toEqual([9, 2]);
  });

  it('E23: a newer mark is refused and kept', async () => {
    const { fence, sql } = await setUp();
    await fence.open(token(1));
    await sql(`UPDATE doyen_fences SET mark = mark || '{"format":2}'`);

    await expect(fence.open(token(2))).rejects.toMatchObject({ code: 'outdated-version' });
    await expect(fence.highestEpoch()).rejects.toMatchObject({ code: 'outdated-version' });
    expect(await sql('SELECT mark FROM doyen_fences')).toEqual([
      { mark: { ...token(1), format: 2 } },
    ]);
  });

  it.each([null, 'seven', { epoch: 7 }])('X5f: the mark %j is storage-corrupt', async (mark) => {
    const { fence, sql } = await setUp();
    await fence.open(token(1));
    await sql(`UPDATE doyen_fences SET mark = '${JSON.stringify(mark)}'`);

    const effect = vi.fn();
    await expect(fence.admit(token(9), effect)).rejects.toMatchObject({ code: 'storage-corrupt' });
    await expect(fence.highestEpoch()).rejects.toMatchObject({ code: 'storage-corrupt' });
    expect(effect).not.toHaveBeenCalled();
    expect(await sql('SELECT mark FROM doyen_fences')).toEqual([{ mark }]);
  });
});

describe('invalid arguments', () => {
  it.each<[string, object, string]>([
    ['no pool', { pool: undefined }, 'pool must be a Pool from pg'],
    ['a URL as the pool', { pool: 'postgresql://app:secret@db' }, 'pool must be a Pool from pg'],
    ['a client as the pool', { pool: new pg.Client() }, 'pool must be a Pool from pg'],
    ['no key', { key: undefined }, 'key must be 1 to 128 bytes'],
    ['an unknown option', { table: 'marks' }, 'unknown option "table"'],
  ])('X3: throws for %s', (_name, options, message) => {
    const create = () => postgresFence({ pool: new pg.Pool(), key: 'list', ...options });
    expect(create).toThrow(TypeError);
    expect(create).toThrow(`postgresFence(): ${message}`);
    expect(create).not.toThrow('secret');
  });

  it('X1b: rejects an invalid token or effect without connecting', async () => {
    const { fence, pool } = await setUp();
    const connect = vi.spyOn(pool, 'connect');
    await expect(fence.open(token(0))).rejects.toMatchObject({ code: 'bad-token' });
    await expect(fence.admit(token(1), 'SELECT 1' as never)).rejects.toThrow(
      new TypeError('fence.admit(): effect must be a function, got "SELECT 1"'),
    );
    expect(connect).not.toHaveBeenCalled();
  });
});
