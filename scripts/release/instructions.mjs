// @ts-check
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { readManifest } from './manifest.mjs';
import { folders, packagesOf } from './packages.mjs';

/**
 * Explains how to install the tarballs in a folder.
 *
 * @param {string} folder
 * @returns {string}
 */
export function instructionsFor(folder) {
  const tarballs = readdirSync(folder).map((file) => ({
    name: file.split('-')[1] ?? '',
    file: path.join(folder, file),
  }));

  const uses = {
    'a job or a socket among tabs': packagesOf('core'),
    'devices, or a room': packagesOf('room'),
    // The editor's guide also joins over WebRTC, with a link from `secretFromUrl()`.
    Yjs: [...packagesOf('yjs'), ...packagesOf('room')],
    'everything, including React': tarballs.map(({ name }) => name),
  };
  const commands = Object.entries(uses).map(([use, names]) => {
    const files = tarballs
      .filter(({ name }) => names.includes(name))
      .map(({ file }) => `"${file}"`);
    return `For ${use}:\n\n  npm install ${files.join(' ')}`;
  });

  // pnpm asks the registry for a package's dependency, even if the project has its tarball.
  const required = folders.flatMap((each) => Object.keys(readManifest(each).dependencies ?? {}));
  const overrides = tarballs
    .filter(({ name }) => required.includes(`@doyen/${name}`))
    .map(({ name, file }) => `  "@doyen/${name}": ${JSON.stringify(`file:${file}`)}`);

  return [
    '\nIn your project, run one of these commands.',
    ...commands,
    'With pnpm, put this in pnpm-workspace.yaml first, and replace `npm install` with `pnpm add`:',
    ['overrides:', ...overrides].join('\n'),
  ].join('\n\n');
}
