/**
 * Whether two stack traces come from different versions of one module. Vite loads an edited module
 * under the same path with another query string. The whole stack counts, because that module may
 * call Doyen through a helper.
 */
export function isHotReload(oldStack: string, newStack: string): boolean {
  const old = queriesByPath(oldStack);
  return [...queriesByPath(newStack)].some(
    ([path, query]) => old.has(path) && old.get(path) !== query,
  );
}

function queriesByPath(stack: string): Map<string, string> {
  const frames = [...stack.matchAll(/(\w+:\/\/[^?\s]*)(\?\S*)?:\d+:\d+/g)];
  return new Map(frames.map(([, path = '', query = '']) => [path, query]));
}
