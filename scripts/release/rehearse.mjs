// `npm run release:rehearse` releases the last commit to a temporary registry on loopback, and
// then uses the packages as a new user would.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { chromium } from '../../test-support/browsers/programs.mjs';
import { exitOnSignal } from '../../test-support/programs/command.mjs';
import { findMissing } from '../../test-support/programs/program.mjs';
import { install, root } from '../../test-support/programs/workspace.mjs';
import { folders } from './packages.mjs';
import { startRegistry } from './registry.mjs';
import { Sandbox } from './sandbox.mjs';

exitOnSignal();
assert.ok(await install(), 'The dependencies could not be installed.');
assert.ok((await findMissing([chromium])).length === 0, 'Install Chromium, or set DOYEN_CHROMIUM.');
// Imported lazily, because the dependencies may have just been installed.
const { followGuide } = await import('./getting-started.mjs');
const { parse } = await import('yaml');

const clone = new Sandbox();
const registry = await startRegistry();
await prepare();
await publish();
for (const bundler of ['Vite', 'webpack']) {
  console.log(`Getting started with ${bundler}`);
  await followGuide({
    guide: read('docs/guide/installation.md') + read('docs/guide/shared.md'),
    bundler,
    env: registry.consumer,
  });
}
await startSignaling();
console.log('The rehearsal passed.');
// Exiting stops the servers.
process.exit(0);

async function prepare() {
  console.log('Preparing a release in a fresh clone');
  await clone.run('git init -b main && git pull --depth 1 "$SOURCE" HEAD', { SOURCE: root });
  await clone.run('npm run pack');
}

async function publish() {
  const { url, publisher } = registry;
  console.log(`Publishing to ${url}`);
  assert.equal(new URL(url).hostname, '127.0.0.1');
  // A project's .npmrc or a package's publishConfig could redirect the upload.
  for (const key of ['registry', '@doyen:registry']) {
    assert.equal((await clone.run(`npm config get ${key}`, publisher)).trim(), url);
  }
  const manifests = folders.map((folder) =>
    JSON.parse(read(path.relative(root, folder), 'package.json')),
  );
  for (const { publishConfig = {} } of manifests)
    assert.doesNotMatch(JSON.stringify(publishConfig), /registry/);

  const { steps } = parse(read('.github/workflows/release.yml')).jobs.publish;
  clone.write('publish.sh', steps.find(({ id }) => id === 'publish').run);
  // The second run stands for a retry, which must skip what is already published.
  await clone.run('sh -e publish.sh && sh -e publish.sh', { ...publisher, REGISTRY: url });
  const tags = read('tags.txt').split('\n');
  for (const { name, version } of manifests) {
    const published = await (await fetch(`${url}${name}/latest`)).json();
    assert.equal(published.version, version);
    assert.doesNotMatch(JSON.stringify(published), /"workspace:/);
    assert.ok(tags.includes(`${name}@${version}`), `${name}@${version} would not be tagged.`);
    console.log(`  Published ${name}@${version}`);
  }
}

async function startSignaling() {
  console.log('Starting the signaling server');
  const sandbox = new Sandbox();
  // The usual cache would keep this build under the name and version of the real release.
  const cache = { npm_config_cache: path.join(sandbox.directory, 'cache') };
  const env = { ...registry.consumer, ...cache, HOST: '127.0.0.1', PORT: '0' };
  await sandbox.run('npm init -y && npm install @doyen/signaling', env);
  const origin = await sandbox.serve('npx doyen-signaling', env);
  assert.equal((await fetch(`${origin}/readyz`)).status, 200);
}

function read(...segments) {
  return readFileSync(path.join(clone.directory, ...segments), 'utf8');
}
