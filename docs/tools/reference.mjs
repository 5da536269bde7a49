import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { Application } from 'typedoc';
import { root } from '../../test-support/programs/workspace.mjs';
import { ENTRY_POINTS } from './entry-points.mjs';
import { referenceIndex } from './reference-index.mjs';

const OPTIONS = {
  name: 'API reference',
  entryPoints: ENTRY_POINTS.map(({ file }) => file),
  tsconfig: path.join(root, 'docs/tools/tsconfig.reference.json'),
  out: path.join(root, 'docs/reference/api'),
  plugin: [
    fileURLToPath(import.meta.resolve('typedoc-plugin-markdown')),
    fileURLToPath(import.meta.resolve('typedoc-plugin-missing-exports')),
  ],
  internalModule: 'unexported',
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

/** Writes docs/reference/api from the packages' doc comments. */
export async function generateReference() {
  const app = await Application.bootstrapWithPlugins(OPTIONS);
  const entries = app.getDefinedEntryPoints() ?? [];
  if (!entries[0]) throw new Error('TypeDoc found no entry points. See the errors above.');
  for (const entry of entries) {
    const { fileName } = entry.sourceFile;
    entry.displayName = ENTRY_POINTS.find(({ file }) => file === fileName)?.name ?? fileName;
  }
  await app.generateOutputs(app.converter.convert(entries));
  if (app.logger.hasErrors()) throw new Error('TypeDoc failed. See the errors above.');
  const index = path.join(OPTIONS.out, 'index.md');
  writeFileSync(index, referenceIndex(readFileSync(index, 'utf8')));
}
