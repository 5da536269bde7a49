export interface SavedList<Item> {
  get(): readonly Item[];
  update(change: (items: readonly Item[]) => readonly Item[]): void;
  subscribe(listener: () => void): () => void;
}

/**
 * A list in `localStorage`, which this browser's tabs share. It skips stored items that are not
 * valid. Without a `key`, or if storage is blocked or full, it lasts only as long as the page.
 */
export function savedList<Item>(
  key: string | undefined,
  isValid: (item: unknown) => boolean,
): SavedList<Item> {
  const listeners = new Set<() => void>();
  let items: readonly Item[] = [];
  /** What storage held at the last read or write. Anything else was written by another tab. */
  let known: string | null = null;

  function get(): readonly Item[] {
    try {
      const stored = key ? localStorage.getItem(key) : null;
      if (stored === known) return items;
      known = stored;
      items = JSON.parse(stored ?? '[]').filter(isValid);
    } catch {
      // Storage is blocked, or does not hold a list.
    }
    return items;
  }

  function save(key: string): void {
    try {
      const json = items.length > 0 ? JSON.stringify(items) : null;
      if (json) localStorage.setItem(key, json);
      else localStorage.removeItem(key);
      known = json;
    } catch {
      // Storage is blocked or full.
    }
  }

  return {
    get,
    update(change) {
      items = change(get());
      if (key) save(key);
      for (const listener of listeners) listener();
    },
    subscribe(listener) {
      listeners.add(listener);
      addEventListener('storage', listener);
      return () => {
        listeners.delete(listener);
        removeEventListener('storage', listener);
      };
    },
  };
}
