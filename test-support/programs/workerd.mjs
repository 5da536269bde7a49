// Runs Cloudflare Workers locally on workerd.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { superviseGroup } from './command.mjs';

/** @type {WeakMap<object, Promise<string>>} */
const bundles = new WeakMap();

/**
 * Builds a worker and serves it. Durable Object storage persists in `folder` across restarts.
 *
 * @param {object} options
 * @param {string} options.folder
 * @param {Pick<import('esbuild').BuildOptions, 'entryPoints' | 'stdin'>} options.source The
 * worker's source. The same object is bundled only once.
 * @param {Readonly<Record<string, string>>} options.objects Durable Object class names, keyed by
 * binding.
 * @param {Readonly<Record<string, string>>} [options.vars] Variables and secrets for `env`.
 * @param {string} [options.host] The address to listen on.
 * @param {number} [options.port] Defaults to any free port.
 * @param {(text: string) => void} [options.print] Receives the runtime's and the worker's output.
 */
export async function startWorkerd({
  folder,
  source,
  objects,
  vars = {},
  host = '127.0.0.1',
  port = 0,
  print = (text) => process.stderr.write(text),
}) {
  mkdirSync(folder, { recursive: true });
  const bundling = bundles.get(source) ?? bundle(source);
  bundles.set(source, bundling);
  writeFileSync(path.join(folder, 'worker.mjs'), await bundling);
  const config = path.join(folder, 'config.capnp');
  writeFileSync(config, configOf({ folder, objects, vars, address: `${host}:${port}` }));

  // The package exports the path of the binary. Its command would start a Node process first.
  const workerd = createRequire(import.meta.url)('workerd').default;
  const child = spawn(workerd, ['serve', config, '--control-fd=1'], {
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: true,
  });
  const killGroup = superviseGroup(child);
  child.stderr.on('data', (text) => print(String(text)));
  const exited = once(child, 'exit');
  const [line] = await Promise.race([
    once(child.stdout, 'data'),
    exited.then(([code]) => Promise.reject(new Error(`workerd exited with code ${code}`))),
  ]);
  // The first line reports the port. The remaining output is the worker's.
  child.stdout.on('data', (text) => print(String(text)));
  return {
    port: Number(JSON.parse(String(line).split('\n')[0] ?? '').port),
    /** Kills the runtime without warning, as when Cloudflare relocates a Durable Object. */
    async kill() {
      killGroup();
      await exited;
    },
  };
}

/** @param {Pick<import('esbuild').BuildOptions, 'entryPoints' | 'stdin'>} source */
async function bundle(source) {
  // Imported lazily, because examples load this module before installing dependencies.
  const { build } = await import('esbuild');
  const { outputFiles } = await build({
    ...source,
    write: false,
    bundle: true,
    format: 'esm',
    platform: 'browser',
    conditions: ['doyen-source'],
    external: ['cloudflare:workers', 'node:*'],
  });
  return outputFiles[0]?.text ?? '';
}

/**
 * @param {{ folder: string, objects: Readonly<Record<string, string>>, vars: object, address:
 * string }} options
 */
function configOf({ folder, objects, vars, address }) {
  const storage = path.join(folder, 'storage');
  mkdirSync(storage, { recursive: true });
  const list = (/** @type {(binding: string, name: string) => string} */ line) =>
    Object.entries(objects).map(([binding, name]) => `    ${line(binding, name)},\n`);
  const texts = Object.entries(vars).map(
    ([name, text]) => `    (name = "${name}", text = ${JSON.stringify(text)}),\n`,
  );
  return `using Workerd = import "/workerd/workerd.capnp";
const config :Workerd.Config = (
  services = [
    (name = "main", worker = .worker),
    (name = "storage", disk = (path = "${storage}", writable = true)),
    # As with Wrangler, fetch() can reach a login server on this machine.
    (name = "internet", network = (allow = ["local"])),
  ],
  sockets = [(name = "http", address = "${address}", http = (), service = "main")],
);
const worker :Workerd.Worker = (
  modules = [(name = "worker", esModule = embed "worker.mjs")],
  compatibilityDate = "2026-10-01",
  durableObjectNamespaces = [
${list((_, name) => `(className = "${name}", uniqueKey = "${name}", enableSql = true)`).join('')}  ],
  durableObjectStorage = (localDisk = "storage"),
  bindings = [
${list((binding, name) => `(name = "${binding}", durableObjectNamespace = "${name}")`).join('')}${texts.join('')}  ],
);
`;
}
