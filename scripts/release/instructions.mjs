// @ts-check
import path from 'node:path';
import { packagesOf } from './packages.mjs';

/**
 * Explains how to install the tarballs.
 *
 * @param {string[]} paths
 * @returns {string}
 */
export function instructionsFor(paths) {
  const tarballs = paths.map((file) => ({ name: path.basename(file).split('-')[1] ?? '', file }));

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

  return [
    '\nIn your project, run one of these commands.',
    ...commands,
    'With pnpm, Yarn or Bun, replace `npm install` with `pnpm add`, `yarn add` or `bun add`.',
  ].join('\n\n');
}
