import { useEffect, useMemo, useRef, useSyncExternalStore } from 'react';

interface Source {
  readonly subscribe: (listener: () => void) => () => void;
}

/** Subscribes to a selection from one property of a store. Returns `undefined` without a store. */
export function useSelection<Store extends Source>(
  store: Store | null | undefined,
  property: keyof Store,
  selector: ((value: never) => unknown) | undefined,
  isEqual: (previous: never, next: never) => boolean = Object.is,
): unknown {
  // Keeps an equal selection's identity when an inline selector resets the cache below.
  const rendered = useRef<{ store: unknown; selection: unknown } | null>(null);

  const getSelection = useMemo(() => {
    // React would rerender forever if the same value produced a new selection on every read.
    let cached: { value: unknown; selection: unknown } | undefined;
    return () => {
      if (!store) return undefined;
      const value = store[property];
      if (cached && cached.value === value) return cached.selection;

      const previous = cached ?? (rendered.current?.store === store ? rendered.current : null);
      const next = selector ? selector(value as never) : value;
      const isUnchanged = previous && isEqual(previous.selection as never, next as never);
      cached = { value, selection: isUnchanged ? previous.selection : next };
      return cached.selection;
    };
  }, [store, property, selector, isEqual]);

  const selection = useSyncExternalStore(store?.subscribe ?? ignore, getSelection, getSelection);
  useEffect(() => {
    rendered.current = { store, selection };
  }, [store, selection]);
  return selection;
}

const ignore = () => () => undefined;
