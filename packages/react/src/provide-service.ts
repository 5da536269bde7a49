import type { DoyenNode } from '@doyen/core';
import { handOverService } from '@doyen/core/internal';
import {
  type Methods,
  type ServiceFactory,
  type ServiceOptions,
  service,
} from '@doyen/core/service';

interface Provided {
  /** One factory per mounted component, oldest first. */
  readonly factories: Set<ServiceFactory<Methods>>;
  readonly lifetime: AbortController;
}

const services = new WeakMap<DoyenNode, Map<string, Provided>>();

/**
 * Defines a service for as long as any component provides it. Returns a function that withdraws
 * `factory`.
 */
export function provideService(
  node: DoyenNode,
  name: string,
  factory: ServiceFactory<Methods>,
  options: Pick<ServiceOptions<Methods>, 'openTimeoutMs'> | undefined,
): () => void {
  const byName = services.get(node) ?? new Map<string, Provided>();
  services.set(node, byName);

  const provided: Provided = byName.get(name) ?? {
    factories: new Set(),
    lifetime: new AbortController(),
  };
  const { factories, lifetime } = provided;

  if (factories.size === 0) {
    const newest = () => [...factories].at(-1) ?? factory;
    service(node, name, (term) => newest()(term), { ...options, signal: lifetime.signal });
    byName.set(name, provided);
  }
  factories.add(factory);

  return () => {
    if (!factories.delete(factory) || factories.size > 0) return;

    // Close immediately, so that a component with a new React key never reaches the old instance.
    // Factories start asynchronously, so StrictMode's extra cleanup does not run one twice.
    byName.delete(name);
    lifetime.abort();

    // Other tabs may still need it. By then, a remount has defined it again and an unused node has
    // left.
    setTimeout(() => handOverService(node, name));
  };
}
