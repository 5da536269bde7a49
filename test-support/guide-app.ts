import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import type { RequestListener } from 'node:http';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { bundleApp } from './site.ts';

/**
 * Bundles an app from its files' contents, with the packages that the guides can import. Its entry
 * is `main.tsx`, and its page starts with `html`.
 */
export async function buildApp(
  files: Record<string, string>,
  html: string,
): Promise<RequestListener> {
  const folder = await mkdtemp(path.join(tmpdir(), 'doyen-app-'));
  try {
    for (const [name, text] of Object.entries(files)) {
      await writeFile(path.join(folder, name), text);
    }

    const packages = fileURLToPath(new URL('../docs/node_modules', import.meta.url));
    return await bundleApp(pathToFileURL(path.join(folder, 'main.tsx')), {
      esbuild: {
        nodePaths: [packages],
        splitting: true,
        minify: true,
        jsx: 'automatic',
        // StrictMode does nothing in a production build.
        define: { 'process.env.NODE_ENV': '"development"' },
      },
      html: () => `<!doctype html>${html}<script type="module" src="/main.js"></script>`,
    });
  } finally {
    await rm(folder, { recursive: true });
  }
}
