import {
  CompiledQuery,
  type DatabaseConnection,
  type Dialect,
  type QueryResult,
  SqliteAdapter,
  SqliteIntrospector,
  SqliteQueryCompiler,
} from 'kysely';
import type { Statement } from './sqlite.ts';

type Execute = (statement: Statement) => Promise<QueryResult<unknown>>;
/** Lends out a connection until `use` resolves. */
type Lend = (use: (execute: Execute) => Promise<void>) => Promise<void>;
type Connection = DatabaseConnection & { release(): void };

class SharedSqliteAdapter extends SqliteAdapter {
  // Otherwise Kysely adds a mutex of its own, which stays locked if a failover loses a connection.
  override get supportsMultipleConnections() {
    return true;
  }
}

/** Plain Kysely code: a dialect for SQLite behind an asynchronous function. */
export function asyncSqlite(lend: Lend): Dialect {
  return {
    createAdapter: () => new SharedSqliteAdapter(),
    createIntrospector: (db) => new SqliteIntrospector(db),
    createQueryCompiler: () => new SqliteQueryCompiler(),
    createDriver: () => ({
      init: async () => undefined,
      destroy: async () => undefined,
      acquireConnection: () =>
        new Promise((resolve, reject) => {
          lend((execute) => new Promise((end) => resolve(connect(execute, end)))).catch(reject);
        }),
      releaseConnection: async (connection: Connection) => connection.release(),
      beginTransaction: (connection) => run(connection, 'begin'),
      commitTransaction: (connection) => run(connection, 'commit'),
      // A lost connection rolls back by itself, and this error would hide the original one.
      rollbackTransaction: (connection) => run(connection, 'rollback').catch(() => undefined),
    }),
  };
}

function connect(execute: Execute, release: () => void): Connection {
  return {
    release,
    executeQuery: <Row>({ sql, parameters }: CompiledQuery) =>
      execute({ sql, parameters }) as Promise<QueryResult<Row>>,
    streamQuery() {
      throw new Error('This dialect does not support stream(). Use execute().');
    },
  };
}

async function run(connection: DatabaseConnection, sql: string): Promise<void> {
  await connection.executeQuery(CompiledQuery.raw(sql));
}
