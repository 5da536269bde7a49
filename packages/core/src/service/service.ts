import { DoyenError } from '../base/error.ts';
import {
  checkOptions,
  checkValue,
  DURATION,
  FUNCTION,
  formatValue,
  NAME,
  type Rule,
  type Rules,
  SIGNAL,
} from '../base/validation.ts';
import type { DoyenNode } from '../node/node.ts';
import type { Scope, Target } from './client/call.ts';
import type { Client } from './client/client.ts';
import { endpointOf } from './endpoint.ts';
import type { Methods, Service, ServiceFactory, ServiceOptions } from './types.ts';

/**
 * Defines a service that runs on the leader, and returns a proxy through which this node calls it.
 *
 * Calls wait while there is no leader or the service is opening, and start in the order in which this
 * node made them. A call runs at most once unless `retry` names its method. It settles with the
 * method's result or error, or rejects with a {@link DoyenError}: `leader-lost` (it may have run),
 * `timeout`, `service-not-found`, `method-not-found`, `service-closed`, `busy` or `left`.
 *
 * @param node - The node that `join()` resolved with.
 * @param name - Identifies the service within the cluster: 1 to 128 bytes of UTF-8.
 * @param factory - Runs whenever this node becomes the leader. Pass `null` to only call the service.
 * @returns A proxy whose methods take one input and optional call options.
 * @throws TypeError or RangeError for an invalid argument; RangeError if this node already has a
 * factory for the name.
 * @example
 * const search = service(node, 'search', async () => {
 *   const index = await loadIndex();
 *   return { find: (word: string) => index.find(word) };
 * }, { retry: ['find'] });
 * await search.find('tea');
 */
export function service<M extends Methods>(
  node: DoyenNode,
  name: string,
  factory: ServiceFactory<M> | null,
  options: ServiceOptions<NoInfer<M>> = {},
): Service<M> {
  const { client, server } = endpointOf(node, 'service()');
  checkValue('name', name, NAME, 'service()');
  if (factory !== null) checkValue('factory', factory, FACTORY, 'service()');
  checkOptions(RULES, options, 'service()');
  const { retry = [], signal, openTimeoutMs = OPEN_TIMEOUT_MS } = options;
  const target: Target = { service: name, retry: [...retry], closed: null };
  const undefine =
    factory && !signal?.aborted ? server.define({ name, factory, openTimeoutMs }) : null;
  const close = (): void => {
    const message = `Service ${formatValue(name)} was closed by its signal. Call service() again to reopen it.`;
    const error = new DoyenError('service-closed', message, { cause: signal?.reason });
    client.closeTarget(target, error);
    undefine?.(error);
  };
  if (signal?.aborted) close();
  else signal?.addEventListener('abort', close, { once: true });
  return createProxy({ client, target, scope: null });
}

/**
 * Sends several calls to the same leader, as a transaction requires.
 *
 * Once one call may have started, the others run on the same leader or reject with `leader-lost`, even
 * if `retry` names them. A planned handover waits up to 10 s for the callback. Methods see the scope as
 * `call.scope`, whose signal tells them when to roll back. Other callers are not locked out.
 *
 * @param api - A proxy from `service()`. A pinned proxy reuses its scope.
 * @param callback - Receives the pinned proxy. Calls that outlive it reject with `scope-closed`.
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
  const route = ROUTES.get(api);
  if (!route) {
    throw new TypeError(
      `withLeader(): api must be a proxy from service(), got ${formatValue(api)}`,
    );
  }
  checkValue('callback', callback, FUNCTION, 'withLeader()');
  if (route.scope) return callback(api);
  const scope = route.client.openScope();
  try {
    return await callback(createProxy({ ...route, scope }));
  } finally {
    route.client.closeScope(scope);
  }
}

/** Where a proxy sends its calls. */
interface Route {
  readonly client: Client;
  readonly target: Target;
  readonly scope: Scope | null;
}

const ROUTES = new WeakMap<object, Route>();

function createProxy<Api extends object>(route: Route): Api {
  const { client, target, scope } = route;
  // Stable identities let methods appear in dependency arrays and `removeEventListener()`.
  const methods = new Map<string, unknown>();
  const proxy = new Proxy({} as Api, {
    get: (_, key) => {
      if (key === Symbol.toPrimitive) return () => `[service ${target.service}]`;
      if (key === Symbol.toStringTag) return 'Service';
      if (typeof key !== 'string' || INTROSPECTION.test(key)) return undefined;
      if (!methods.has(key)) {
        methods.set(key, (...args: unknown[]) => client.call(target, scope, key, args));
      }
      return methods.get(key);
    },
  });
  ROUTES.set(proxy, route);
  return proxy;
}

/** Properties that `await`, `JSON.stringify()`, React and Vue probe on any object. */
const INTROSPECTION = /^(then|toJSON|\$\$typeof|__v_\w+)$/;

const FACTORY: Rule = ['function', 'a function that returns the methods, or null'];
const RULES: Rules<ServiceOptions<Methods>> = {
  retry: [
    '',
    'an array of method names',
    (value) => Array.isArray(value) && value.every((name) => typeof name === 'string'),
  ],
  signal: SIGNAL,
  openTimeoutMs: DURATION,
};

/** Leaves another member time to open the service before a waiting call times out. */
const OPEN_TIMEOUT_MS = 25_000;
