import { STORAGE_MS, withDeadline } from '../../server/claim.ts';

/** The part of a `Pool` from `pg` that rooms use. */
export interface Pool {
  query(config: { text: string; values: unknown[] }): Promise<{ rows: unknown[] }>;
  on(event: 'error', listener: (error: Error) => void): unknown;
  off(event: 'error', listener: (error: Error) => void): unknown;
}

/**
 * Runs single statements, and creates the tables when it finds them missing. There are no transactions, so a
 * process that freezes holds no lock, and any connection pooler works.
 */
export class Database {
  readonly #pool: Pool;
  /** Includes the queries that have timed out here, but are still waiting in the pool. */
  #pendingCount = 0;

  constructor(pool: Pool) {
    this.#pool = pool;
  }

  query<Row = unknown>(text: string, ...values: unknown[]): Promise<Row[]> {
    return withDeadline(async () => {
      const rows = await this.#send(text, values).catch(async (error) => {
        if (Object(error).code !== UNDEFINED_TABLE) throw error;
        await this.#send(SCHEMA, []);
        return this.#send(text, values);
      });
      return rows as Row[];
    });
  }

  async #send(text: string, values: unknown[]): Promise<unknown[]> {
    if (this.#pendingCount >= MAX_PENDING_QUERIES)
      throw new Error(`The rooms' database has not answered ${MAX_PENDING_QUERIES} queries.`);
    // The timeout makes the pool drop a connection to a server that has vanished, instead of filling up with them.
    const config = { text, values, query_timeout: STORAGE_MS };
    this.#pendingCount += 1;
    try {
      return (await this.#pool.query(config)).rows;
    } finally {
      this.#pendingCount -= 1;
    }
  }
}

// Without the lock, instances that start together would collide in the catalog. Supabase's API serves every new
// table to these two roles. Row-level security would stop that too, but also a backup role's pg_dump.
const SCHEMA = `do $$ declare api_role name; begin
  perform pg_advisory_xact_lock(hashtext('doyen'));
  create table if not exists doyen_instances (
    id text primary key, url text, expires_at timestamptz not null);
  create table if not exists doyen_claims (
    room text primary key, instance text not null, claim text not null);
  create table if not exists doyen_records (
    room text, key text, record bytea not null, primary key (room, key));
  create table if not exists doyen_entries (
    room text, key text, position bigint, journal text not null, entry text not null,
    primary key (room, key, position));
  for api_role in select rolname from pg_roles where rolname in ('anon', 'authenticated') loop
    execute format(
      'revoke all on doyen_instances, doyen_claims, doyen_records, doyen_entries from %I', api_role);
  end loop;
end $$`;

const UNDEFINED_TABLE = '42P01';
const MAX_PENDING_QUERIES = 10_000;
