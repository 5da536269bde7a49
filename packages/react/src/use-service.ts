import type { DoyenNode } from '@doyen/core';
import {
  type Methods,
  type Service,
  type ServiceFactory,
  type ServiceOptions,
  service,
} from '@doyen/core/service';

/**
 * Defines a `service()` that runs on the leader and can be called from every page. It lives as long
 * as its node, and keeps the first component's `open` and `options`.
 *
 * @param node - The result of {@link useNode}.
 * @param name - The service name.
 * @param open - Creates the methods for each term, or `null` to only call the service. It must not
 * capture values that change between renders.
 * @param options - Passed to `service()`.
 * @returns The service, or `null` if `node` is `null`.
 * @throws TypeError or RangeError if an argument is invalid.
 * @example
 * const clock = useService(node, 'clock', () => ({ now: () => Date.now() }));
 */
export function useService<M extends Methods>(
  node: DoyenNode | null,
  name: string,
  open: ServiceFactory<M> | null,
  options?: ServiceOptions<NoInfer<M>>,
): Service<M> | null {
  if (!node) return null;
  const services = SERVICES.get(node) ?? new Map<string, unknown>();
  SERVICES.set(node, services);
  // A component that only calls must not keep another one from defining the service.
  const key = `${open ? 'define' : 'call'}/${name}`;
  const known = services.get(key) ?? service(node, name, open, options);
  if (!services.has(key)) options?.signal?.addEventListener('abort', () => services.delete(key));
  if (!options?.signal?.aborted) services.set(key, known);
  return known as Service<M>;
}

/** Caches each node's services, because `service()` rejects a duplicate name. */
const SERVICES = new WeakMap<DoyenNode, Map<string, unknown>>();
