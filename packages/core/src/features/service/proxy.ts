import { DoyenError } from '../../base/error.ts';
import { checkValue, FUNCTION, formatValue } from '../../base/validation.ts';
import type { Scope } from './client/call.ts';
import { Outcome } from './client/outcome.ts';

/** One use of a proxy's method. */
export interface Invocation {
  readonly method: string;
  readonly args: readonly unknown[];
  readonly scope: Scope | null;
  readonly outcome: Outcome;
}

/** Where a proxy sends its calls. */
export interface Route {
  /** Labels errors. */
  readonly name: string;
  call(invocation: Invocation): void;
  /** A `withLeader()` callback begins. Returns a function to call when it has ended. */
  openScope(scope: Scope): () => void;
}

/**
 * Sends several calls to the same leader, as a transaction requires.
 *
 * Once one call may have started, the others run on the same leader or reject with `interrupted`,
 * even if `idempotent` names them. A planned handover waits up to 10 s for the callback. Methods
 * see the scope as `call.scope`, whose signal tells them when to roll back. Other callers are not
 * locked out.
 *
 * @param api - A proxy from `service()` or `shared()`. A pinned proxy reuses its scope.
 * @param callback - Receives the pinned proxy. Calls that outlive it reject with `canceled`.
 * @returns The callback's result.
 * @throws The callback's error; TypeError for an invalid argument.
 * @example
 * await withLeader(db, async (pinned) => {
 *   await pinned.begin();
 *   await pinned.run('update account set balance = 0');
 *   await pinned.commit();
 * });
 */
export async function withLeader<Api extends object, Result>(
  api: Api,
  callback: (pinned: Api) => Result | Promise<Result>,
): Promise<Result> {
  const known = PROXIES.get(api);
  if (!known) {
    throw new TypeError(
      `withLeader(): api must come from service() or shared(), got ${formatValue(api)}`,
    );
  }
  checkValue('callback', callback, FUNCTION, 'withLeader()');
  if (known.scope) return callback(api);

  const scope: Scope = { id: ++lastScopeId, destination: null, startedCalls: 0, closed: null };
  const close = known.route.openScope(scope);
  try {
    return await callback(createProxy(known.route, scope));
  } finally {
    const message = 'The withLeader() callback has ended. Await pinned calls inside the callback.';
    scope.closed = new DoyenError('canceled', message);
    close();
  }
}

/** Creates an object that has every method. */
export function createProxy<Api extends object>(route: Route, scope: Scope | null = null): Api {
  // Stable identities let methods appear in dependency arrays and `removeEventListener()`.
  const methods = new Map<string, unknown>();
  const createMethod =
    (method: string) =>
    (...args: unknown[]) => {
      const outcome = new Outcome(`${route.name}.${method}()`);
      try {
        route.call({ method, args, scope, outcome });
      } catch (error) {
        outcome.reject(error);
      }
      return outcome.result;
    };

  const proxy = new Proxy({} as Api, {
    get: (_, key) => {
      if (key === Symbol.toPrimitive) return () => `[service ${route.name}]`;
      if (key === Symbol.toStringTag) return 'Service';
      if (typeof key !== 'string' || INTROSPECTION.test(key)) return undefined;
      if (!methods.has(key)) methods.set(key, createMethod(key));
      return methods.get(key);
    },
  });

  PROXIES.set(proxy, { route, scope });
  return proxy;
}

const PROXIES = new WeakMap<object, { route: Route; scope: Scope | null }>();
let lastScopeId = 0;

/** Properties that `await`, `JSON.stringify()`, React and Vue probe on any object. */
const INTROSPECTION = /^(then|toJSON|\$\$typeof|__v_\w+)$/;
