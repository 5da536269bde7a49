import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';

/**
 * Returns the license of every npm package in an esbuild bundle.
 *
 * @param {import('esbuild').Metafile} metafile - Of a build with one output.
 * @param {string} workingDirectory - That build's `absWorkingDir`.
 */
export function bundledLicenses(metafile, workingDirectory) {
  const [{ inputs }] = Object.values(metafile.outputs);
  const bundled = Object.keys(inputs).flatMap((file) => PACKAGE_FOLDER.exec(file)?.[0] ?? []);
  const folders = [...new Set(bundled)].map((folder) => path.resolve(workingDirectory, folder));
  return folders.map(licenseOf).join('\n');
}

const PACKAGE_FOLDER = /^.*node_modules\/(@[^/]+\/)?[^/]+/;

function licenseOf(folder) {
  const read = (file) => readFileSync(path.join(folder, file), 'utf8');
  const { name, version, license, author } = JSON.parse(read('package.json'));
  const file = readdirSync(folder).find((entry) => entry.startsWith('LICENSE'));
  // A few packages name their license without including its text.
  const text = file ? read(file) : `${license} License, ${author.name ?? author}\n`;
  return `${name} ${version}\n\n${text}`;
}
