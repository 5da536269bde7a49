import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { command } from './command.mjs';

/** The repository root. This module runs before installation, so it may use only Node built-ins. */
export const root = path.resolve(path.dirname(fileURLToPath(import.meta.url)), '../..');

const manifest = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));

const LOCKFILE = path.join(root, 'pnpm-lock.yaml');
/** As its last step, pnpm saves the part of the lockfile that it has installed. */
const INSTALLED_LOCKFILE = path.join(root, 'node_modules/.pnpm/lock.yaml');
/** Names the projects of a partial installation, which pnpm does not record. */
const PARTIAL_INSTALLATION = path.join(root, 'node_modules/.installed-projects');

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

/**
 * Installs the dependencies that are missing, and returns whether it succeeded. There is no
 * deadline, because a slow connection can need any amount of time.
 *
 * @param {string[]} projects Package names or patterns, as for pnpm's `--filter`. The workspace
 * packages that they depend on are included, and so is the root. Defaults to the whole workspace.
 */
export async function install(...projects) {
  if (!isInstalled(...projects) && !(await runInstall(projects))) return false;

  // pnpm also runs this script, but not if the user has set `ignore-scripts`.
  const script = path.join(root, 'scripts/bundle-simple-peer.mjs');
  return (await command(process.execPath, [script])).code === 0;
}

/**
 * Whether the dependencies of these projects, or of the whole workspace, match the lockfile.
 *
 * @param {string[]} projects
 */
export function isInstalled(...projects) {
  if (readIfPresent(INSTALLED_LOCKFILE) === readIfPresent(LOCKFILE)) return true;

  const installed = installedProjects();
  return projects.length > 0 && projects.every((project) => installed.includes(project));
}

async function runInstall(projects) {
  // Each installation replaces pnpm's record of the last one, so it has to include those projects.
  const all = projects.length > 0 ? [...new Set([...installedProjects(), ...projects])] : [];
  const filters = all.map((project) => `--filter=${project}...`);
  const { code } = await pnpm(['install', '--frozen-lockfile', ...filters]);
  if (code !== 0) return false;

  writeFileSync(PARTIAL_INSTALLATION, [hashLockfiles(), ...all].join('\n'));
  return true;
}

/** The list expires when the lockfile changes, or when somebody else installs something. */
function installedProjects() {
  const [hash, ...projects] = readIfPresent(PARTIAL_INSTALLATION).split('\n');
  return hash === hashLockfiles() ? projects : [];
}

function hashLockfiles() {
  const lockfiles = [LOCKFILE, INSTALLED_LOCKFILE].map(readIfPresent);
  return createHash('sha256').update(lockfiles.join('')).digest('hex');
}

function readIfPresent(file) {
  return existsSync(file) ? readFileSync(file, 'utf8') : '';
}

/**
 * Compiles packages and those that they depend on, and returns whether it succeeded.
 *
 * @param {string[]} names Folders in `packages`.
 */
export async function compile(...names) {
  const args = [tool('typescript', 'tsc'), '-b', ...names.map((name) => `packages/${name}`)];
  return (await command(process.execPath, args, { cwd: root })).code === 0;
}

/**
 * Returns the path of a tool's script, so that Node can run it portably without a shell.
 *
 * @param {string} packageName
 * @param {string} binName
 * @param {string} [project] The folder whose manifest declares the tool. Defaults to the root.
 */
export function tool(packageName, binName, project = '.') {
  const folder = path.join(root, project, 'node_modules', packageName);
  const { bin } = JSON.parse(readFileSync(path.join(folder, 'package.json'), 'utf8'));
  return path.join(folder, typeof bin === 'string' ? bin : bin[binName]);
}
