import { DoyenError } from '../../../base/error.ts';
import { checkValue, formatValue, hasMethods, type Rule } from '../../../base/validation.ts';
import type { HostContext } from '../definition.ts';
import { WorkerHost } from './worker-host.ts';

/**
 * Creates a factory for `shared()` that runs the resource in a dedicated worker, so that slow
 * synchronous work neither blocks the page nor costs it the leadership.
 *
 * Only the leading tab starts the worker, and terminates it when it stops leading. A worker that
 * blocks for `workerHangTimeoutMs` is replaced, and the call that blocked it rejects with `hung`.
 *
 * @param create - Starts a worker whose script calls `expose()`.
 * @returns A factory of the exposed type. It fails with `worker-failed` if the worker cannot start.
 * @throws TypeError if `create` is not a function.
 * @example
 * import type factory from './db.worker.ts';
 *
 * export const notes = shared('notes', inWorker<typeof factory>(
 *   () => new Worker(new URL('./db.worker.ts', import.meta.url), { type: 'module' }),
 * ), { initial: [] });
 */
export function inWorker<Exposed extends (context: never) => unknown>(
  create: () => Worker,
): Exposed {
  checkValue('create', create, CREATE, 'inWorker()');
  let hasFailed = false;
  const factory = async (context: HostContext): Promise<WorkerHost> => {
    if ('isExtra' in context) {
      const message = 'sharedFeed() does not support inWorker(). Connect in the page instead.';
      throw new DoyenError('unsupported', message);
    }

    const workerHost = new WorkerHost(start(create, context), context);
    // A slow download looks the same as a missing `expose()`, so later attempts allow more time.
    const timeoutMs = context.openTimeoutMs * LOAD_FACTOR * (hasFailed ? 2 : 1);
    hasFailed = true;
    await workerHost.open(timeoutMs);
    hasFailed = false;
    return workerHost;
  };
  return factory as unknown as Exposed;
}

function start(create: () => Worker, { name }: HostContext): Worker {
  try {
    const worker = create();
    if (hasMethods(worker, 'postMessage', 'terminate')) return worker;
    throw new TypeError(`the callback returned ${formatValue(worker)}`);
  } catch (cause) {
    const message = `shared(${formatValue(name)}): the worker could not be created (${cause}). Return a dedicated Worker, and allow its URL in the Content Security Policy's worker-src. Under Trusted Types, create the URL with a policy.`;
    throw new DoyenError('worker-failed', message, { cause });
  }
}

const CREATE: Rule = { type: 'function', expected: 'a function that returns a new Worker' };
/** Giving up on a download only starts it again, so loading gets several times `openTimeoutMs`. */
const LOAD_FACTOR = 4;
