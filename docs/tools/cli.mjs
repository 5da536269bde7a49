import path from 'node:path';
import { build, createServer, resolveConfig } from 'vitepress';
import { command } from '../../test-support/programs/command.mjs';
import { root, tool } from '../../test-support/programs/workspace.mjs';
import { checkLinks } from './check-links.mjs';
import { generateReference } from './reference.mjs';

const docs = path.join(root, 'docs');

/**
 * Generates the reference, then builds or serves the site. See scripts/docs.mjs.
 *
 * @param {{ isBuild: boolean, hasDemo: boolean, outDir?: string, port: number }} options
 */
export async function run({ isBuild, hasDemo, outDir, port }) {
  await generateReference();

  if (isBuild) {
    const folder = path.resolve(outDir ?? path.join(docs, '.vitepress/dist'));
    await build(docs, { outDir: folder });
    if (hasDemo) await addDemo(folder);
    console.log(`The site is in ${folder}.`);
  } else {
    const server = await createServer(docs, { port });
    await server.listen();
    server.printUrls();
  }
}

/** @param {string} outDir */
async function addDemo(outDir) {
  console.log('Building the demo…');
  const options = [
    '--mode',
    'hosted',
    '--outDir',
    path.join(outDir, 'demo'),
    '--logLevel',
    'error',
  ];
  const args = [tool('vite', 'vite'), 'build', 'demo', ...options];
  const { code } = await command(process.execPath, args, { cwd: root });
  if (code !== 0) throw new Error('The demo could not be built.');

  // Only now can the links between the guides and the demo be checked.
  const { site } = await resolveConfig(docs, 'build');
  checkLinks(outDir, site.base);
}
