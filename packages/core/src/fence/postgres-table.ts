import { DoyenError } from '../base/error.ts';
import { type PostgresClient, type PostgresPool, sqlStateOf } from './postgres-pool.ts';

/**
 * The table of marks that a pool's fences use. Once found, it is addressed with its schema. A
 * `SET search_path` outlives its transaction, and would otherwise lead the connection's next user
 * to a table without the marks, which admits any stale leader (X5g).
 */
export class MarkTable {
  #qualifiedName: string | undefined;

  static of(pool: PostgresPool): MarkTable {
    const table = TABLES.get(pool) ?? new MarkTable();
    TABLES.set(pool, table);
    return table;
  }

  /** Returns the table's name for use in SQL. It has no schema until the table has been found. */
  async locate(connection: Pick<PostgresClient, 'query'>): Promise<string> {
    if (this.#qualifiedName === undefined) {
      const { rows } = await connection.query(FIND_TABLE);
      this.#qualifiedName ??= (rows[0] as { name: string } | undefined)?.name;
    }
    return this.#qualifiedName ?? TABLE;
  }

  async create(client: PostgresClient): Promise<void> {
    // The fencing guide has a copy of this statement, and a test compares the two.
    const statement = `CREATE TABLE IF NOT EXISTS ${this.#qualifiedName ?? TABLE} (key text PRIMARY KEY, mark jsonb NOT NULL)`;

    try {
      // Without the lock, replicas that start together would collide in the system catalogs. Both
      // statements travel in one message, so a process cannot freeze while it holds the lock.
      await client.query(`SELECT pg_advisory_xact_lock(hashtext('${TABLE}')); ${statement}`);
    } catch (cause) {
      if (sqlStateOf(cause) !== INSUFFICIENT_PRIVILEGE) throw cause;
      const message = `postgresFence(): permission to create the missing table was denied. Have an administrator run "${statement}", and grant SELECT, INSERT and UPDATE on it.`;
      throw new DoyenError('fence-failed', message, { cause });
    }
  }
}

const TABLE = 'doyen_fences';
/** As text, a `regnamespace` is quoted wherever an identifier needs that. */
const FIND_TABLE = `
  SELECT relnamespace::regnamespace::text || '.${TABLE}' AS name
  FROM pg_class WHERE oid = to_regclass('${TABLE}')`;
const INSUFFICIENT_PRIVILEGE = '42501';

/** By pool, because a fence that is created later gets the connections that others have changed. */
const TABLES = new WeakMap<PostgresPool, MarkTable>();
