import { DoyenError } from '../base/error.ts';
import { withResolvers } from '../base/promise.ts';
import { formatDuration } from '../base/validation.ts';
import { FENCE_TIMEOUT_MS } from '../base/waits.ts';
import { type PostgresClient, type PostgresPool, sqlStateOf } from './postgres-pool.ts';

/** Runs `work` on a connection of its own, and rejects as soon as that connection is lost. */
export async function withConnection<Client extends PostgresClient, Result>(
  pool: PostgresPool<Client>,
  work: (client: Client) => Promise<Result>,
): Promise<Result> {
  const client = await pool.connect();
  const startedAt = performance.now();
  const lost = withResolvers<never>();
  const onError = (error: Error): void => lost.reject(connectionLost(error, startedAt));
  client.on('error', onError);

  try {
    const result = await Promise.race([work(client), lost.promise]);
    client.release();
    return result;
  } catch (error) {
    // Closing the connection rolls back. After a ROLLBACK statement, anything that the effect still
    // sent would commit unfenced.
    client.release(true);
    throw sqlStateOf(error) === IDLE_TIMEOUT ? connectionLost(error as Error, startedAt) : error;
  } finally {
    client.off('error', onError);
  }
}

/** Starts a transaction that a frozen process cannot hold open. */
export async function begin(client: PostgresClient): Promise<void> {
  // Without it, a query after the effect's own COMMIT would run unfenced.
  if (typeof client.getTransactionStatus !== 'function') {
    throw new DoyenError('unsupported', NO_STATUS);
  }

  // At a stricter level, a call that has waited for the row would fail instead of reading it.
  await client.query(`
    BEGIN ISOLATION LEVEL READ COMMITTED;
    SET LOCAL idle_in_transaction_session_timeout = ${MAX_TRANSACTION_IDLE_MS};
    SAVEPOINT doyen_fence`);
}

/**
 * Runs an effect with a view of the client that works only during the effect and its transaction. A
 * later query would run unfenced, or in the transaction of the connection's next user.
 */
export async function runEffect<Client extends PostgresClient, Result>(
  client: Client,
  effect: (client: Client) => Result | PromiseLike<Result>,
): Promise<Result> {
  let hasEnded = false;
  /** A failure that PostgreSQL knows nothing about, and that would not keep it from committing. */
  let problem: DoyenError | undefined;

  const query: PostgresClient['query'] = (...args) => {
    if (hasEnded) return Promise.reject(failure(USED_LATE));
    if (client.getTransactionStatus() === 'I') return Promise.reject(failure(ENDED_BY_EFFECT));
    // PostgreSQL only warns about a nested BEGIN. The matching COMMIT would then save the writes of
    // a call that fails, and every retry would repeat them.
    if (isBegin(args[0])) return Promise.reject(failure(NESTED));

    const result = client.query(...args);
    // The server's own errors have a severity. They abort the transaction, up to a savepoint.
    Promise.resolve(result).catch((cause) => {
      if (!cause?.severity) problem ??= failure(SWALLOWED, { cause });
    });
    return result;
  };
  const release = (): void => {
    problem ??= failure(RELEASED);
  };
  const view = new Proxy(client, {
    get(target, name) {
      if (name === 'query') return query;
      if (name === 'release') return release;
      return Reflect.get(target, name);
    },
  });

  try {
    const result = await effect(view);
    if (problem) throw problem;
    return result;
  } finally {
    hasEnded = true;
  }
}

/** Commits the transaction that `begin()` started, and rejects if it has failed or ended. */
export async function commit(client: PostgresClient): Promise<void> {
  try {
    // COMMIT alone raises no error in a failed transaction, in a different one, or outside of any.
    // Releasing the savepoint does, and PostgreSQL then skips the COMMIT.
    await client.query('RELEASE SAVEPOINT doyen_fence; COMMIT');
  } catch (cause) {
    const state = sqlStateOf(cause);
    if (state === FAILED_TRANSACTION) throw failure(SWALLOWED, { cause });
    if (state === NO_TRANSACTION || state === NO_SAVEPOINT) {
      throw failure(ENDED_BY_EFFECT, { cause });
    }
    throw cause;
  }
}

function isBegin(query: string | { readonly text?: string }): boolean {
  const text = typeof query === 'string' ? query : query?.text;
  return /^\s*(begin|start\s+transaction)\b/i.test(text ?? '');
}

function connectionLost(cause: Error, startedAt: number): DoyenError {
  const message = `the connection was lost (${cause.message}). Nothing was committed, unless COMMIT had already been sent.`;

  // A process that resumes may write to the closed socket first, and never read the server's reason.
  const mayHaveIdled =
    sqlStateOf(cause) === IDLE_TIMEOUT || performance.now() - startedAt >= MAX_TRANSACTION_IDLE_MS;
  if (!mayHaveIdled) return failure(message, { cause });

  const advice = `PostgreSQL ends a fenced transaction that is idle for ${formatDuration(MAX_TRANSACTION_IDLE_MS)}, as when this process is paused. Do slow work before admit().`;
  return failure(`${message} ${advice}`, { cause });
}

function failure(message: string, options?: { readonly cause: unknown }): DoyenError {
  return new DoyenError('fence-failed', `postgresFence(): ${message}`, options);
}

// A successor waits this long for a frozen leader, which must fit into the time that `lead()` allows
// for opening a fence.
const MAX_TRANSACTION_IDLE_MS = FENCE_TIMEOUT_MS / 2;

const NO_TRANSACTION = '25P01';
const FAILED_TRANSACTION = '25P02';
const IDLE_TIMEOUT = '25P03';
const NO_SAVEPOINT = '3B001';

const NO_STATUS =
  "postgresFence(): the pool's clients lack getTransactionStatus(). Pass a Pool from pg 8.21 or later.";
const USED_LATE =
  'the client was used after its effect had ended, so the query did not run. Await every query inside the effect.';
const ENDED_BY_EFFECT =
  "the effect ended the fence's transaction, so some of its writes may be committed. Leave COMMIT and ROLLBACK to the fence.";
const NESTED =
  "the effect already runs in a transaction, so it cannot begin one. Remove BEGIN, or the call to your ORM's transaction().";
const RELEASED =
  'the effect released its client, so the transaction was rolled back. Leave release() to the fence.';
const SWALLOWED =
  'a statement in the effect failed, so the transaction was rolled back. Let its error propagate, or recover with a savepoint.';
