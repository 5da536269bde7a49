import { checkToken, type FencingToken } from '../base/token.ts';
import { checkRequired, hasMethods, NAME, type Rule, type Rules } from '../base/validation.ts';
import type { FunctionFence } from './fence.ts';
import { checkEffect, type FenceOptions, raiseMark, storedMark } from './mark.ts';
import { Mutex } from './mutex.ts';
import {
  type PostgresClient,
  type PostgresPool,
  sqlStateOf,
  tolerateLostConnections,
} from './postgres-pool.ts';
import { MarkTable } from './postgres-table.ts';
import { begin, commit, runEffect, withConnection } from './postgres-transaction.ts';

/** Options for {@link postgresFence}. */
export interface PostgresFenceOptions<Client extends PostgresClient = PostgresClient>
  extends FenceOptions {
  /**
   * A `Pool` from `pg` 8.21 or later. The fence listens for `error` events on it and its clients,
   * so that a lost connection does not crash the process. Set the pool's `connectionTimeoutMillis`
   * and `query_timeout` to limit the wait for a database that does not respond.
   *
   * The pool's fences keep to the first table `doyen_fences` that they find in its `search_path`,
   * even if that changes later.
   */
  readonly pool: PostgresPool<Client>;
  /** The high-water mark's key in the table `doyen_fences`. Use one per resource. */
  readonly key: string;
}

/**
 * Creates a fence in PostgreSQL. Its first write creates the table `doyen_fences` if that is missing.
 *
 * Effects run one at a time, each in the `READ COMMITTED` transaction that locks and raises the
 * high-water mark. An effect must use only the client that it receives, and must not commit, roll
 * back or release it. If anything fails, nothing is committed, except that a write may have landed
 * if the connection is lost or times out during `COMMIT`. Nothing is retried.
 *
 * PostgreSQL ends a transaction that is idle for 5 s, so a leader that freezes between statements
 * does not block its successor. A long or partly sent statement, or a large unread result, still does,
 * and a failover to an asynchronous replica can lose the high-water mark.
 *
 * `admit()` passes on the errors of the effect and of `pg`. It rejects with the {@link DoyenError}
 * code `fence-failed` if the connection closes, or the effect is idle for too long, ignores a failed
 * statement or misuses its client. A damaged mark is `storage-corrupt`, one from a newer release is
 * `outdated-version`, a full queue is `busy`, and a client of an older `pg` is `unsupported`.
 *
 * @param options - The pool and the key for the high-water mark.
 * @returns A fence whose effects are functions that receive a client of the pool.
 * @throws TypeError or RangeError if an option is unknown or invalid.
 * @example
 * const fence = postgresFence({ pool: new pg.Pool(), key: 'orders' });
 * await fence.admit(term.token, (client) => client.query('UPDATE reports SET body = $1', [body]));
 */
export function postgresFence<Client extends PostgresClient>(
  options: PostgresFenceOptions<Client>,
): FunctionFence<Client> {
  checkRequired(RULES, options, ['key', 'pool'], 'postgresFence()');
  tolerateLostConnections(options.pool);
  return new PostgresFence(options);
}

class PostgresFence<Client extends PostgresClient> implements FunctionFence<Client> {
  readonly #options: PostgresFenceOptions<Client>;
  readonly #table: MarkTable;
  /**
   * Calls wait here instead of in the database. There, each of a frozen leader's calls would get the
   * row in turn, and block the successor for another idle timeout.
   */
  readonly #mutex = new Mutex();

  constructor(options: PostgresFenceOptions<Client>) {
    this.#options = options;
    this.#table = MarkTable.of(options.pool);
  }

  /** Without a tag, Vue would wrap this in a proxy, which cannot reach private fields. */
  get [Symbol.toStringTag](): string {
    return 'Fence';
  }

  async open(token: FencingToken): Promise<void> {
    await this.admit(token, () => undefined);
  }

  async admit<Result>(
    token: FencingToken,
    effect: (client: Client) => Result | PromiseLike<Result>,
  ): Promise<Result> {
    const checked = checkToken(token);
    checkEffect(effect);

    return this.#mutex.run(() =>
      withConnection(this.#options.pool, async (client) => {
        // The mark comes first. After an effect that has committed by itself, the row is no longer
        // locked, and writing it could lower a successor's mark.
        await this.#beginAndRaise(client, checked);
        const result = await runEffect(client, effect);
        await commit(client);
        return result;
      }),
    );
  }

  async highestEpoch(): Promise<number> {
    const { pool, key } = this.#options;
    try {
      const { rows } = await pool.query(readMark(await this.#table.locate(pool)), [key]);
      return rows.length === 0 ? 0 : markOf(rows[0]).epoch;
    } catch (error) {
      if (sqlStateOf(error) === UNDEFINED_TABLE) return 0;
      throw error;
    }
  }

  async #beginAndRaise(client: Client, token: FencingToken): Promise<void> {
    const { key, cluster } = this.#options;
    const values = [key, JSON.stringify(token)];
    const lock = async () => {
      await begin(client);
      return client.query(lockMark(await this.#table.locate(client)), values);
    };

    // Try the table first, because even CREATE TABLE IF NOT EXISTS needs the CREATE privilege.
    const { rows } = await lock().catch(async (error) => {
      if (sqlStateOf(error) !== UNDEFINED_TABLE) throw error;
      await client.query('ROLLBACK');
      await this.#table.create(client);
      return lock();
    });

    const mark = markOf(rows[0]);
    const next = raiseMark({ mark, token, cluster });
    if (next.epoch === mark.epoch) return;
    await client.query(writeMark(await this.#table.locate(client)), values);
  }
}

/** Marks are read as text, because the application may have replaced the JSON parser of `pg`. */
function markOf(row: unknown): FencingToken {
  return storedMark(JSON.parse((row as { mark: string }).mark));
}

const POOL: Rule = {
  expected: 'a Pool from pg, as in new pg.Pool({ connectionString })',
  // A connection string that is passed by mistake may contain a password.
  isSecret: true,
  // A single client has the same three methods, but cannot lend out connections.
  isMet: (pool) => hasMethods(pool, 'connect', 'query', 'on') && !hasMethods(pool, 'escapeLiteral'),
};

const RULES: Rules<PostgresFenceOptions> = { cluster: NAME, pool: POOL, key: NAME };

const readMark = (table: string): string => `SELECT mark::text FROM ${table} WHERE key = $1`;
const writeMark = (table: string): string => `UPDATE ${table} SET mark = $2 WHERE key = $1`;
/** Unlike SELECT FOR UPDATE, this also locks a new key, whose mark is then the token itself. */
const lockMark = (table: string): string => `
  INSERT INTO ${table} (key, mark) VALUES ($1, $2)
  ON CONFLICT (key) DO UPDATE SET mark = doyen_fences.mark
  RETURNING mark::text`;

const UNDEFINED_TABLE = '42P01';
