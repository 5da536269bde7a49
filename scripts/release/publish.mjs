// `npm run release -- --registry URL` builds the packages, publishes the versions that the registry
// lacks, and tags them. pnpm publishes in dependency order and resolves `workspace:` ranges.
import { parseArgs } from 'node:util';
import { pnpm, tool } from '../workspace.mjs';
import { LIMIT_MS, pendingChangesets, rebuild, runNode, succeed } from './packages.mjs';

const { registry } = parseArgs({ options: { registry: { type: 'string' } } }).values;
if (!registry) throw new Error('release: pass --registry. See "Releasing" in CONTRIBUTING.md.');
if (pendingChangesets().length > 0) {
  throw new Error('release: changesets are pending. Run `npm run release:version` and commit.');
}

await rebuild();
const packages = ['--recursive', '--filter', './packages/*'];
const options = ['--registry', registry, '--access', 'public', '--publish-branch', 'main'];
await succeed('pnpm publish', pnpm([...packages, 'publish', ...options], { limitMs: LIMIT_MS }));
await runNode(tool('@changesets/cli', 'changeset'), 'tag');
