import type { DoyenNode } from '@doyen/core';
import {
  type Methods,
  type Service,
  type ServiceFactory,
  type ServiceOptions,
  service,
} from '@doyen/core/service';

/**
 * A `service()` that lives as long as its node: the leader's page opens it, and all pages call it. `null`
 * before the node has joined, and on a server.
 *
 * `open` and `options` are those of the component that was there first: `open` must not depend on what
 * changes from one rendering to the next.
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

/** The services of each node by name: `service()` refuses to make a second one. */
const SERVICES = new WeakMap<DoyenNode, Map<string, unknown>>();
