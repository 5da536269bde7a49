import { Comment, makeRecursiveVisitor, ReflectionKind } from 'typedoc';

/** The module that the missing-exports plugin adds to an entry point. */
export const UNEXPORTED = 'unexported';

const DESCRIPTION = 'Types that appear in public signatures, but cannot be imported.';

/**
 * Removes the unexported types that no public declaration leads to.
 *
 * The missing-exports plugin collects types before TypeDoc drops private and `@internal` members.
 * One such member is enough to pull in an engine, and everything that the engine mentions.
 *
 * @param {import('typedoc').ProjectReflection} project
 */
export function removeUnreachable(project) {
  const modules = project.getReflectionsByKind(ReflectionKind.Module);
  const unexported = modules.filter(({ name }) => name === UNEXPORTED);
  const reached = reachableFrom(project.children ?? []);

  for (const module of unexported) {
    const unreachable = (module.children ?? []).filter((child) => !reached.has(child));
    for (const child of unreachable) project.removeReflection(child);

    if (module.children?.length)
      module.comment = new Comment([{ kind: 'text', text: DESCRIPTION }]);
    else project.removeReflection(module);
  }
}

/** Follows members, parameters, base types and type references. */
function reachableFrom(entryPoints) {
  const reached = new Set(entryPoints);
  const visitor = makeRecursiveVisitor({
    reference: ({ reflection }) => reflection && reached.add(reflection),
    reflection: ({ declaration }) => reached.add(declaration),
  });

  // Iteration also visits the reflections that are added here.
  for (const reflection of reached) {
    if (reflection.name === UNEXPORTED) continue;
    reflection.traverse((child) => void reached.add(child));

    const { type, default: defaultType, extendedTypes = [], implementedTypes = [] } = reflection;
    for (const each of [type, defaultType, ...extendedTypes, ...implementedTypes]) {
      each?.visit(visitor);
    }
  }

  return reached;
}
