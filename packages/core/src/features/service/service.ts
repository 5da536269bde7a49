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
import { checkNode } from './endpoint.ts';
import { DEFAULT_OPEN_TIMEOUT_MS, METHOD_NAMES, ServiceHandle } from './handle.ts';
import { createProxy } from './proxy.ts';
import type { Methods, Service, ServiceFactory, ServiceOptions } from './types.ts';

/**
 * Defines a service that runs on the leader, and returns a proxy through which this node calls it.
 *
 * Calls wait while there is no leader or the service is opening, and start in the order in which
 * this node made them. A call runs at most once unless `idempotent` names its method. It settles
 * with the method's result or error, or rejects with a {@link DoyenError}: `interrupted` (it may
 * have run), `timeout`, `not-found`, `service-closed`, `busy` or `left`.
 *
 * @param node - The node that `join()` resolved with.
 * @param name - Identifies the service within the cluster: 1 to 128 bytes of UTF-8.
 * @param factory - Runs whenever this node becomes the leader. Pass `null` to only call the
 * service.
 * @returns A proxy whose methods take one input and optional call options.
 * @throws TypeError or RangeError for an invalid argument; RangeError if this node already has a
 * factory for the name.
 * @example
 * const search = service(node, 'search', async () => {
 *   const index = await loadIndex();
 *   return { find: (word: string) => index.find(word) };
 * }, { idempotent: ['find'] });
 * await search.find('tea');
 */
export function service<M extends Methods>(
  node: DoyenNode,
  name: string,
  factory: ServiceFactory<M> | null,
  options: ServiceOptions<NoInfer<M>> = {},
): Service<M> {
  checkNode(node, 'service()');
  checkValue('name', name, NAME, 'service()');
  if (factory !== null) checkValue('factory', factory, FACTORY, 'service()');
  checkOptions(RULES, options, 'service()');

  const { idempotent = [], signal, openTimeoutMs = DEFAULT_OPEN_TIMEOUT_MS } = options;
  const handle = new ServiceHandle(node, {
    name,
    factory: signal?.aborted ? null : factory,
    idempotent: [...idempotent],
    openTimeoutMs,
  });

  const close = (): void => {
    const message = `Service ${formatValue(name)} was closed by its signal. Call service() again to reopen it.`;
    handle.close(new DoyenError('service-closed', message, { cause: signal?.reason }));
  };
  if (signal?.aborted) close();
  else signal?.addEventListener('abort', close, { once: true });

  return createProxy(handle);
}

const FACTORY: Rule = {
  type: 'function',
  expected: 'a function that returns the methods, or null',
};
const RULES: Rules<ServiceOptions<Methods>> = {
  idempotent: METHOD_NAMES,
  signal: SIGNAL,
  openTimeoutMs: DURATION,
};
