import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { command } from './command.mjs';

/** The repository root. This module runs before installation, so it may use only Node built-ins. */
export const root = path.resolve(path.dirname(fileURLToPath(import.meta.url)), '../..');

const manifest = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));

/** What the demo needs installed. Its board and game are examples, whose sources it imports. */
export const DEMO_PROJECTS = ['doyen-demo', 'doyen-example-react-flow', 'doyen-example-poker'];

const LOCKFILE = path.join(root, 'pnpm-lock.yaml');
const VIRTUAL_STORE = path.join(root, 'node_modules/.pnpm');
/** As its last step, pnpm saves the part of the lockfile that it has installed. */
const INSTALLED_LOCKFILE = path.join(VIRTUAL_STORE, 'lock.yaml');
/** Matches a lockfile's optional packages that have no dependencies, such as native binaries. */
const OPTIONAL_PACKAGE = /^ {2}'?(\S+)@([^\s']+)'?:\n {4}optional: true$/gm;
/** Names the projects of a partial installation, which pnpm does not record. */
const PARTIAL_INSTALLATION = path.join(root, 'node_modules/.installed-projects');

/** Returns an error message if this version of Node is too old. */
export function nodeProblem() {
  if (Number.parseInt(process.versions.node, 10) >= 26) return undefined;
  return `Node 26 or newer is required, but this is ${process.version}.`;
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
  if (failedDownloads().length > 0) return false;
  // The lockfile's first YAML document pins pnpm itself, and is not part of the installed copy.
  const dependencies = readIfPresent(LOCKFILE).split('\n---\n').at(-1);
  if (readIfPresent(INSTALLED_LOCKFILE) === dependencies) return true;

  const installed = installedProjects();
  return projects.length > 0 && projects.every((project) => installed.includes(project));
}

async function runInstall(projects) {
  // Without a list of projects, a failed download could belong to any of them.
  const installed = installedProjects();
  const isFull = projects.length === 0 || (installed.length === 0 && failedDownloads().length > 0);

  // The list must name every project that is installed, so the earlier ones are checked again too.
  const all = isFull ? [] : [...new Set([...installed, ...projects])];
  const filters = all.map((project) => `--filter=${project}...`);
  const { code } = await pnpm(['install', '--frozen-lockfile', ...filters]);
  if (code !== 0) return false;

  writeFileSync(PARTIAL_INSTALLATION, [hashLockfiles(), ...all].join('\n'));

  const failed = failedDownloads();
  for (const name of failed) {
    console.error(`pnpm could not download ${name}. Check the connection, and try again.`);
  }
  return failed.length === 0;
}

/**
 * Tools ship their native binaries as optional packages. If one fails to download, pnpm reports
 * success and records it as installed, but leaves its folder empty. Packages for other platforms
 * get no folder.
 */
function failedDownloads() {
  const optional = [...readIfPresent(INSTALLED_LOCKFILE).matchAll(OPTIONAL_PACKAGE)];
  return optional.flatMap(([, name, version]) => {
    const folder = path.join(VIRTUAL_STORE, `${name.replace('/', '+')}@${version}`);
    const isEmpty = existsSync(folder) && !existsSync(path.join(folder, 'node_modules', name));
    return isEmpty ? [name] : [];
  });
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
