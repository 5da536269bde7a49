import { readFileSync } from 'node:fs';
import path from 'node:path';
import { build } from 'esbuild';
import { expect, test } from 'vitest';
import { APPS, bundledFiles, bundleSize, RECORD_FILE } from '../../test-support/bundle-size.mjs';
import { root } from '../../test-support/programs/workspace.mjs';

const recorded: Record<string, number> = JSON.parse(readFileSync(RECORD_FILE, 'utf8'));
const ADVICE = 'If the growth is intended, run `npm run size:update` and explain it in the commit';

test.each(Object.entries(APPS))(
  '%s is at most 15%% above its recorded size',
  async (name, imports) => {
    expect(await bundleSize(imports), ADVICE).toBeLessThanOrEqual((recorded[name] ?? 0) * 1.15);
  },
);

test('an app contains feed code only if it imports sharedFeed()', async () => {
  const isFeed = (file: string) => file.includes('/features/shared/feed/');

  expect((await bundledFiles(APPS.shared)).filter(isFeed)).toEqual([]);
  expect((await bundledFiles(APPS['shared + sharedFeed'])).filter(isFeed)).not.toEqual([]);
});

// Unlike Vite, esbuild takes a module out of a lazy chunk as soon as an imported entry point
// re-exports it, even if the application does not use that export.
test.each([
  ['replicated', '@doyen/room/replicated'],
  ['sharedSocket', '@doyen/yjs'],
  ['doyenProvider', '@doyen/yjs'],
  ['tabKey', '@doyen/core/tabs'],
  ['useLead', '@doyen/react'],
  ['useReplicated', '@doyen/react/room'],
])(
  'with esbuild, tabs that use %s() and DoyenError load the mesh engine on demand',
  async (name, entry) => {
    const contents = `export { join } from '@doyen/core/tabs'; export { ${name}, DoyenError } from '${entry}';`;
    const { metafile } = await build({
      stdin: { contents, resolveDir: path.join(root, 'docs') },
      bundle: true,
      splitting: true,
      format: 'esm',
      outdir: 'unused',
      write: false,
      metafile: true,
    });
    const chunks = Object.values(metafile.outputs).filter(({ inputs }) =>
      Object.keys(inputs).some((file) => file.includes('/engines/mesh/')),
    );
    expect(chunks).toMatchObject([{ entryPoint: expect.stringContaining('without-locks') }]);
  },
);
