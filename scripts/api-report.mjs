// Checks each entry point's published types against its report in packages/*/api. `--update`
// rewrites the reports.
import { mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { CompilerState, Extractor, ExtractorConfig } from '@microsoft/api-extractor';
import { root } from '../test-support/programs/workspace.mjs';

const isUpdate = process.argv.includes('--update');
const folders = readdirSync(path.join(root, 'packages'), { withFileTypes: true })
  .filter((entry) => entry.isDirectory())
  .map(({ name }) => path.join(root, 'packages', name));
const configs = folders.flatMap(configsOf);
// Sharing one compiler avoids parsing the standard library for every entry point.
const compilerState = CompilerState.create(configs[0], {
  additionalEntryPoints: configs.map((config) => config.mainEntryPointFilePath),
});

for (const folder of folders) {
  mkdirSync(path.join(folder, 'api'), { recursive: true });
  checkObsoleteReports(path.join(folder, 'api'));
}
for (const config of configs) {
  const { succeeded } = Extractor.invoke(config, {
    compilerState,
    localBuild: isUpdate,
    printApiReportDiff: !isUpdate,
    messageCallback(message) {
      if (message.logLevel === 'info') message.handled = true;
    },
  });
  if (!succeeded) process.exitCode = 1;
}
if (process.exitCode && !isUpdate) {
  console.error('If the API change is intended, run `npm run api:update` and commit the reports.');
}
for (const config of configs) checkImports(config);

/** No report describes an internal entry point, so a change to its types would go unnoticed. */
function checkImports({ reportFilePath, reportTempFilePath }) {
  const report = readFileSync(reportTempFilePath, 'utf8');
  for (const line of report.match(/^import .*\/internal\b.*/gm) ?? []) {
    console.error(`${reportFilePath}: ${line} Export this name from a public entry point instead.`);
    process.exitCode = 1;
  }
}

function checkObsoleteReports(folder) {
  for (const name of readdirSync(folder).filter((file) => file.endsWith('.api.md'))) {
    const file = path.join(folder, name);
    if (configs.some((config) => config.reportFilePath === file)) continue;
    if (isUpdate) rmSync(file);
    else {
      console.error(`${file} describes an entry point that no longer exists.`);
      process.exitCode = 1;
    }
  }
}

function configsOf(folder) {
  const packageJsonFullPath = path.join(folder, 'package.json');
  const { exports } = JSON.parse(readFileSync(packageJsonFullPath, 'utf8'));
  return Object.entries(exports)
    .filter(([entry, { types }]) => types && !entry.startsWith('./internal'))
    .map(([entry, { types }]) =>
      ExtractorConfig.prepare({
        packageJsonFullPath,
        configObject: settings(folder, entry, types),
      }),
    );
}

function settings(folder, entry, types) {
  const compilerOptions = {
    strict: true,
    target: 'es2023',
    module: 'nodenext',
    types: ['node'],
    skipLibCheck: true,
  };
  return {
    projectFolder: folder,
    mainEntryPointFilePath: path.join(folder, types),
    compiler: { overrideTsconfig: { compilerOptions, files: [types] } },
    newlineKind: 'lf',
    apiReport: {
      enabled: true,
      reportFileName: path.posix.join(path.basename(folder), entry).replaceAll('/', '-'),
      reportFolder: path.join(folder, 'api'),
      reportTempFolder: path.join(root, '.cache/api'),
      includeForgottenExports: true,
    },
  };
}
