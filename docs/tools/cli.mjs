import path from 'node:path';
import { parseArgs } from 'node:util';
import { build, createServer } from 'vitepress';
import { root } from '../../test-support/programs/workspace.mjs';
import { generateReference } from './reference.mjs';

/** Generates the reference, then builds or serves the site. See scripts/docs.mjs. */
export async function run() {
  const { values } = parseArgs({
    options: {
      build: { type: 'boolean' },
      outDir: { type: 'string' },
      port: { type: 'string', default: '5180' },
    },
  });
  const docs = path.join(root, 'docs');
  await generateReference();
  if (values.build) return await build(docs, values.outDir ? { outDir: values.outDir } : {});
  const server = await createServer(docs, { port: Number(values.port) });
  await server.listen();
  server.printUrls();
}
