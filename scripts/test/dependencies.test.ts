import { expect, test } from 'vitest';
import { read } from '../../test-support/source.ts';

test('users get the licenses of bundled packages, but do not install them again', () => {
  const bundle = read('packages/webrtc/simple-peer/index.js');
  // esbuild names each source file in a comment.
  const sources = bundle.matchAll(/^\/\/ .*node_modules\/((?:@[^/]+\/)?[^/]+)\//gm);
  const bundled = Array.from(sources, ([, name = '']) => name);
  expect(bundled).toContain('simple-peer');
  const manifest = JSON.parse(read('packages/webrtc/package.json'));
  const installed = {
    ...manifest.dependencies,
    ...manifest.peerDependencies,
    ...manifest.optionalDependencies,
  };
  expect(bundled.filter((name) => name in installed)).toEqual([]);
  for (const name of bundled) expect(read('packages/webrtc/LICENSE')).toContain(name);
});
