import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { command } from './command.mjs';

/** The repository root. This module runs before installation, so it may use only Node built-ins. */
export const root = path.resolve(path.dirname(fileURLToPath(import.meta.url)), '../..');

const manifest = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));

/** Cold installs took 15 s; the limit leaves room for a slow network. */
const INSTALL_LIMIT_MS = 300_000;

/** Returns an error message if this version of Node is too old. */
export function nodeProblem() {
  const [major, minor] = process.versions.node.split('.').map(Number);
  if (major > 20 || (major === 20 && minor >= 19)) return undefined;
  return `Node 20.19 or newer is required, but this is ${process.version}.`;
}

/** Runs the pinned version of pnpm through npx, so that no global installation is needed. */
export function pnpm(args, options) {
  return command('npx', ['-y', manifest.packageManager, ...args], {
    cwd: root,
    // On Windows npx is a .cmd file, which only a shell can start.
    shell: process.platform === 'win32',
    ...options,
  });
}

let installation;

/** Installs dependencies unless they already match the lockfile. Returns whether it succeeded. */
export function install() {
  installation ??= installOnce();
  return installation;
}

async function installOnce() {
  const options = { limitMs: INSTALL_LIMIT_MS };
  if (!isInstalled() && (await pnpm(['install', '--frozen-lockfile'], options)).code !== 0)
    return false;
  // pnpm also runs this script, but not if the user has set `ignore-scripts`.
  const script = path.join(root, 'scripts/bundle-simple-peer.mjs');
  return (await command(process.execPath, [script], options)).code === 0;
}

/** pnpm keeps a copy of the lockfile that node_modules was made from. */
export function isInstalled() {
  const installed = path.join(root, 'node_modules/.pnpm/lock.yaml');
  if (!existsSync(installed)) return false;
  return readFileSync(installed).equals(readFileSync(path.join(root, 'pnpm-lock.yaml')));
}

/** Returns the path of a tool's script, so that Node can run it portably without a shell. */
export function tool(packageName, binName) {
  const require = createRequire(path.join(root, 'package.json'));
  let folder = path.join(root, 'node_modules', packageName);
  if (!existsSync(folder)) folder = path.dirname(require.resolve(`${packageName}/package.json`));
  const { bin } = JSON.parse(readFileSync(path.join(folder, 'package.json'), 'utf8'));
  return path.join(folder, typeof bin === 'string' ? bin : bin[binName]);
}
