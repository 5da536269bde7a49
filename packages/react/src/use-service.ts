import type { DoyenNode } from '@doyen/core';
import { checkValue, FUNCTION } from '@doyen/core/internal';
import {
  type Methods,
  type Service,
  type ServiceFactory,
  type ServiceOptions,
  service,
} from '@doyen/core/service';
import { useEffect, useMemo, useRef } from 'react';
import { provideService } from './provide-service.ts';

/**
 * Defines a `service()` that runs on the leader and can be called from every page.
 *
 * It closes when the last component that passes a factory unmounts. A leader then hands over to a
 * member that still defines it, provided that the member also defines the leader's other services.
 *
 * @param node - The result of {@link useNode}.
 * @param name - The service name.
 * @param factory - Creates the methods, or `null` to only call the service. Each time the service
 * opens, it uses the latest render's factory. Rendering does not reopen a running service.
 * @param options - Passed to `service()`.
 * @returns A stable proxy, or `null` if `node` is `null`.
 * @throws TypeError or RangeError if an argument is invalid.
 * @example
 * const clock = useService(node, 'clock', () => ({ now: () => Date.now() }));
 */
export function useService<M extends Methods>(
  node: DoyenNode | null,
  name: string,
  factory: ServiceFactory<M> | null,
  options?: ServiceOptions<NoInfer<M>>,
): Service<M> | null {
  if (factory !== null) checkValue('factory', factory, FUNCTION, 'useService()');
  const latest = useRef({ factory, options });
  useEffect(() => {
    latest.current = { factory, options };
  });

  const isProvider = factory !== null;
  const signal = options?.signal;
  useEffect(() => {
    if (!node || !isProvider || signal?.aborted) return;
    const open: ServiceFactory<Methods> = (term) => latest.current.factory?.(term) ?? {};
    const withdraw = provideService(node, name, open, latest.current.options);
    signal?.addEventListener('abort', withdraw);
    return () => {
      signal?.removeEventListener('abort', withdraw);
      withdraw();
    };
  }, [node, name, isProvider, signal]);

  const idempotent = JSON.stringify(options?.idempotent);
  // biome-ignore lint/correctness/useExhaustiveDependencies: `options` is usually a new object on every render.
  return useMemo(
    () => node && service<M>(node, name, null, options),
    [node, name, idempotent, signal],
  );
}
