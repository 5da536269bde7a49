// The required technologies and use cases. See election.test.ts.
import { readFileSync } from 'node:fs';
import { service } from '@doyen/core/service';
import { simulate } from '@doyen/core/testing';
import { expect, it } from 'vitest';

it('is a pnpm workspace built on simple-peer, Yjs, y-websocket, Vite, Vitest and Playwright', () => {
  const manifest = (folder: string) =>
    JSON.parse(
      readFileSync(new URL(`../../../../${folder}/package.json`, import.meta.url), 'utf8'),
    );
  expect(manifest('.').packageManager).toMatch(/^pnpm@/);
  expect(manifest('packages/webrtc').devDependencies).toHaveProperty('simple-peer');
  expect(manifest('packages/yjs').devDependencies).toHaveProperty('y-websocket');
  expect(manifest('packages/yjs').peerDependencies).toHaveProperty('yjs');
  for (const tool of ['vite', 'vitest', '@playwright/test']) {
    expect(manifest('.').devDependencies).toHaveProperty([tool]);
  }
});

// demo/e2e runs both use cases on the demo's pages.
it.each([
  ['one tab owns the sync socket', 'tabs'],
  ['one browser runs the coordinator', 'mesh'],
] as const)('%s, and another takes over when it closes', async (_, engine) => {
  const sim = simulate({ engine, seed: 1, nodes: ['a', 'b', 'c'], jitter: false });
  const owners = new Set<string>();
  const [, , api] = sim.ids.map((id) =>
    service(sim.node(id), 'resource', ({ signal }) => {
      owners.add(id);
      signal.onabort = () => owners.delete(id);
      return { owners: () => [...owners] };
    }),
  );
  const ask = async () => (await Promise.all([api?.owners(), sim.run(5000)]))[0];
  expect(await ask()).toEqual(['a']);
  sim.leave('a');
  expect(await ask()).toEqual(['b']);
});
