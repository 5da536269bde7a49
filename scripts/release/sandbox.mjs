import { spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { command } from '../../test-support/programs/command.mjs';
import { succeed } from './packages.mjs';

const LIMIT_MS = 600_000;

/**
 * A temporary directory for shell commands. Its files and servers are removed when the process
 * exits.
 */
export class Sandbox {
  directory = mkdtempSync(path.join(tmpdir(), 'doyen-release-'));
  #servers = new Set();

  constructor() {
    process.once('exit', () => {
      for (const { pid } of this.#servers) process.kill(-pid, 'SIGKILL');
      rmSync(this.directory, { recursive: true, force: true, maxRetries: 3 });
    });
  }

  /** Writes a file and returns its absolute path. */
  write(name, text) {
    const file = path.join(this.directory, name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, text);
    return file;
  }

  /** Runs a command line and returns its output. Throws if it fails. */
  run(line, env) {
    console.log(`  $ ${line}`);
    return succeed(
      line,
      command('sh', ['-c', line], { ...this.#options(env), limitMs: LIMIT_MS, quiet: true }),
    );
  }

  /** Starts a server and returns the HTTP origin of the first loopback address that it prints. */
  serve(line, env) {
    console.log(`  $ ${line}`);
    const server = spawn('sh', ['-c', line], { ...this.#options(env), detached: true });
    this.#servers.add(server);
    server.once('exit', () => this.#servers.delete(server));
    return new Promise((resolve, reject) => {
      let output = '';
      const fail = () => reject(new Error(`${line} printed no address.\n${output}`));
      server.once('close', fail);
      setTimeout(fail, LIMIT_MS).unref();
      for (const stream of [server.stdout, server.stderr]) {
        stream.on('data', (chunk) => {
          output += chunk;
          const [, host] = /\/\/((?:localhost|127\.0\.0\.1):\d+)\//.exec(output) ?? [];
          if (host) resolve(`http://${host}`);
        });
      }
    });
  }

  #options(env) {
    return { cwd: this.directory, env: { ...process.env, NO_COLOR: '1', ...env } };
  }
}
