import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, existsSync, mkdtempSync, readdirSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { Program } from '../programs/program.mjs';

/** Debian keeps each version's programs out of PATH. */
const VERSIONS = '/usr/lib/postgresql';
const NOBODY = 65_534;
const START_LIMIT_MS = 60_000;
const CLIENT_LIMIT_MS = 30_000;

export const postgres = new Program({
  name: 'postgres',
  variable: 'DOYEN_POSTGRES',
  packages: ['postgresql'],
  places: () => [
    'postgres',
    ...(existsSync(VERSIONS) ? readdirSync(VERSIONS) : []).map((version) =>
      path.join(VERSIONS, version, 'bin/postgres'),
    ),
  ],
});

/**
 * Creates and starts a PostgreSQL cluster in a temporary folder. It listens only on a socket there.
 */
export async function startPostgres() {
  const binary = await postgres.find();
  if (!binary) throw new Error(postgres.advice);
  const folder = mkdtempSync(path.join(tmpdir(), 'doyen-postgres-'));
  const data = path.join(folder, 'data');
  // PostgreSQL refuses to run as root.
  const user = process.getuid?.() === 0 ? { uid: NOBODY, gid: NOBODY } : undefined;
  if (user) chownSync(folder, NOBODY, NOBODY);
  const options = { ...user, cwd: folder };
  const initdb = path.join(path.dirname(realpathSync(binary)), 'initdb');
  const flags = ['--auth=trust', '--username=postgres', '--encoding=UTF8', '--no-locale'];
  await promisify(execFile)(initdb, [...flags, '--no-sync', data], options);

  /** @type {(() => Promise<unknown>) | undefined} */
  let crash;
  async function start() {
    const args = ['-D', data, '-k', folder, '-c', 'listen_addresses=', '-c', 'max_connections=200'];
    const child = spawn(String(binary), args, { ...options, stdio: ['ignore', 'ignore', 'pipe'] });
    // Unlike SIGKILL, this also ends the server's own processes. It skips the checkpoint, as a
    // crash does.
    const end = () => child.kill('SIGQUIT');
    process.once('exit', end);
    const exited = once(child, 'exit').then(() => process.off('exit', end));
    crash = () => Promise.all([end(), exited]);
    const limit = setTimeout(end, START_LIMIT_MS);
    /** @type {string[]} */
    const printed = [];
    await new Promise((resolve, reject) => {
      exited.then(() => reject(new Error(`postgres did not start:\n${printed.join('\n')}`)));
      createInterface({ input: child.stderr }).on('line', (line) => {
        if (printed.length < 100) printed.push(line);
        if (line.includes('ready to accept connections')) resolve(undefined);
      });
    }).finally(() => clearTimeout(limit));
  }
  await start();

  let databaseCount = 0;
  return {
    start,
    crash: async () => void (await crash?.()),
    /** Returns the URL of a new, empty database. */
    async createDatabase() {
      const name = `test${++databaseCount}`;
      const createdb = path.join(path.dirname(initdb), 'createdb');
      await promisify(execFile)(createdb, ['-h', folder, '-U', 'postgres', name], options);
      return `postgresql://postgres@localhost/${name}?host=${encodeURIComponent(folder)}`;
    },
    /**
     * Runs a client of the server's own version, such as `pg_dump`, and rejects if it fails.
     *
     * @param {string} client
     * @param {string[]} args
     * @param {string} [input]
     */
    run(client, args, input) {
      const file = path.join(path.dirname(initdb), client);
      const running = promisify(execFile)(file, args, { ...options, timeout: CLIENT_LIMIT_MS });
      running.child.stdin?.end(input);
      return running;
    },
    async close() {
      await crash?.();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
