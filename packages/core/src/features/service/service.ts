import { DoyenError } from '../../base/error.ts';
import {
  checkOptions,
  checkValue,
  DURATION,
  formatValue,
  NAME,
  type Rule,
  type Rules,
  SIGNAL,
} from '../../base/validation.ts';
import type { DoyenNode } from '../../node/node.ts';
import type { Target } from './client/call.ts';
import { endpointOf } from './endpoint.ts';
import { createProxy } from './proxy.ts';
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
  const hosted =
    factory && !signal?.aborted ? server.define({ name, factory, openTimeoutMs }) : null;
  const close = (): void => {
    const message = `Service ${formatValue(name)} was closed by its signal. Call service() again to reopen it.`;
    const error = new DoyenError('service-closed', message, { cause: signal?.reason });
    client.closeTarget(target, error);
    if (hosted) server.undefine(hosted, error);
  };
  if (signal?.aborted) close();
  else signal?.addEventListener('abort', close, { once: true });
  return createProxy({
    name,
    call: (invocation) => client.call(target, invocation),
    openScope: (scope) => () => client.closeScope(scope),
  });
}

const FACTORY: Rule = {
  type: 'function',
  expected: 'a function that returns the methods, or null',
};
export const METHOD_NAMES: Rule = {
  expected: 'an array of method names',
  isMet: (value) => Array.isArray(value) && value.every((name) => typeof name === 'string'),
};
const RULES: Rules<ServiceOptions<Methods>> = {
  retry: METHOD_NAMES,
  signal: SIGNAL,
  openTimeoutMs: DURATION,
};

/** Leaves another member time to open the service before a waiting call times out. */
const OPEN_TIMEOUT_MS = 25_000;
