import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { Application, Converter } from 'typedoc';
import { root } from '../../test-support/programs/workspace.mjs';
import { ENTRY_POINTS } from './entry-points.mjs';
import { referenceIndex } from './reference-index.mjs';
import { removeUnreachable, UNEXPORTED } from './unexported.mjs';

const OPTIONS = {
  name: 'API reference',
  entryPoints: ENTRY_POINTS.map(({ file }) => file),
  tsconfig: path.join(root, 'docs/tools/tsconfig.reference.json'),
  out: path.join(root, 'docs/reference/api'),
  plugin: [
    fileURLToPath(import.meta.resolve('typedoc-plugin-markdown')),
    fileURLToPath(import.meta.resolve('typedoc-plugin-missing-exports')),
  ],
  internalModule: UNEXPORTED,
  logLevel: 'Warn',
  readme: 'none',
  // The build has already checked the types.
  skipErrorChecking: true,
  disableSources: true,
  excludeInternal: true,
  excludeExternals: true,
  excludeProtected: true,
  groupOrder: [
    'Functions',
    'Classes',
    'Variables',
    'Interfaces',
    'Type Aliases',
    'Constructors',
    'Properties',
    'Accessors',
    '*',
  ],
  entryFileName: 'index',
  excludeScopesInPaths: true,
  hidePageHeader: true,
  useCodeBlocks: true,
  expandParameters: true,
  indexFormat: 'table',
  parametersFormat: 'table',
  typeDeclarationFormat: 'table',
  pageTitleTemplates: { member: '{name}' },
};

/**
 * Writes docs/reference/api from the packages' doc comments. Throws if TypeDoc logs a warning.
 *
 * @param {import('typedoc').TypeDocOptions} [overrides]
 */
export async function generateReference(overrides) {
  const options = { ...OPTIONS, ...overrides };
  const app = await Application.bootstrapWithPlugins(options);
  const entries = app.getDefinedEntryPoints() ?? [];
  if (!entries[0]) throw new Error('TypeDoc found no entry points. See the errors above.');
  for (const entry of entries) {
    const { fileName } = entry.sourceFile;
    entry.displayName = ENTRY_POINTS.find(({ file }) => file === fileName)?.name ?? fileName;
  }

  // The negative priority runs this after TypeDoc has dropped the hidden members.
  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, ({ project }) => removeUnreachable(project), -1);
  const project = app.converter.convert(entries);
  app.validate(project);
  await app.generateOutputs(project);

  // Only TypeDoc's command line acts on its `treatWarningsAsErrors` option.
  if (app.logger.hasErrors() || app.logger.hasWarnings()) {
    throw new Error('Cannot generate the API reference. Fix the errors and warnings above.');
  }

  const index = path.join(options.out, 'index.md');
  writeFileSync(index, referenceIndex(readFileSync(index, 'utf8')));
}
