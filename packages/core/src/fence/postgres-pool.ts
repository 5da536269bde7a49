/** The part of a `PoolClient` from `pg` that the fence uses. */
export interface PostgresClient {
  query(text: string, values?: unknown[]): Promise<{ rows: unknown[] }>;
  release(destroy?: boolean): void;
  on(event: 'error', listener: (error: Error) => void): unknown;
  off(event: 'error', listener: (error: Error) => void): unknown;
  /** Returns `'I'` outside a transaction. `pg` has this method since 8.21. */
  getTransactionStatus(): string | null;
}

/** The part of a `Pool` from `pg` that the fence uses. */
export interface PostgresPool<Client extends PostgresClient = PostgresClient> {
  connect(): Promise<Client>;
  /** Never called. TypeScript infers `Client` only if the overloads line up with those of `pg`. */
  connect(callback: never): void;
  query(text: string, values?: unknown[]): Promise<{ rows: unknown[] }>;
  on(event: 'error', listener: (error: Error) => void): unknown;
  on(event: 'acquire', listener: (client: PostgresClient) => void): unknown;
}

/**
 * Keeps a lost connection from crashing the process, as an `error` event without a listener would.
 * The events can be ignored, because the pool discards the client, and its queries reject.
 */
export function tolerateLostConnections(pool: PostgresPool): void {
  if (tolerant.has(pool)) return;
  tolerant.add(pool);
  pool.on('error', ignore);

  // A client can fail after the pool has stopped listening to it, but before `connect()` resolves.
  pool.on('acquire', (client) => {
    client.off('error', ignore);
    client.on('error', ignore);
  });
}

/** Returns the SQLSTATE of an error that PostgreSQL has reported. */
export function sqlStateOf(error: unknown): string | undefined {
  return Object(error).code;
}

function ignore(): undefined {
  return undefined;
}

/** A fence is never closed, so listeners for each fence would pile up on a shared pool. */
const tolerant = new WeakSet<PostgresPool>();
