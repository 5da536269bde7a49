import { readFileSync } from 'node:fs';
import path from 'node:path';
import { build } from 'esbuild';
import { JSDOM } from 'jsdom';
import { expect, onTestFinished, test } from 'vitest';

const packages = path.join(import.meta.dirname, '../../..');

function browserEntryPoints(name: string): string[] {
  const { exports } = JSON.parse(readFileSync(path.join(packages, name, 'package.json'), 'utf8'));
  return Object.values<Record<string, string>>(exports)
    .flatMap((entry) => entry['doyen-source'] ?? [])
    .filter((file) => !/cloudflare|\/node\//.test(file))
    .map((file) => `./${name}/${file}`);
}

// Unlike Vitest's jsdom environment, Jest's hides the globals of Node.js, such as TextEncoder.
test('importing Doyen and calling shared() need only the globals of jsdom', async () => {
  const files = ['core', 'react', 'room', 'signaling', 'webrtc', 'yjs'].flatMap(browserEntryPoints);
  const contents = `${files.map((file) => `import '${file}';`).join('\n')}
    import { shared } from './core/src/features/shared/index.ts';
    window.snapshot = shared('prices', () => {}, { keyed: false, initial: { euro: 1 } }).getSnapshot();`;
  const { outputFiles } = await build({
    stdin: { contents, resolveDir: packages },
    bundle: true,
    write: false,
    conditions: ['doyen-source'],
    external: ['node:*'],
    // Jest runs every statement, including those that a bundler would drop.
    treeShaking: false,
    ignoreAnnotations: true,
  });
  const { window } = new JSDOM('', { runScripts: 'outside-only' });
  onTestFinished(() => window.close());
  window.eval(outputFiles[0]?.text ?? '');
  expect(window['snapshot']).toMatchObject({ status: 'connecting', value: { euro: 1 } });
});
