import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { Program } from '../../scripts/program.mjs';

/** The programs start in some 30 ms; a busy machine may need long. */
const START_LIMIT_MS = 20_000;

/** A program that serves tests, such as a database. */
export class ServerProgram extends Program {
  #ready;

  /** @param {{ name: string, variable: string, packages?: string[], ready: RegExp }} options the line that tells it is `ready` */
  constructor({ ready, ...options }) {
    super(options);
    this.#ready = ready;
  }

  /**
   * Starts the program, and returns the line in which it reports that it is ready.
   *
   * @param {string[]} args
   * @param {string[]} wrapper a command that executes the program, such as `ip netns exec NAME`
   */
  async start(args, wrapper = []) {
    const binary = await this.find();
    if (!binary) throw new Error(this.advice);
    const [file, ...rest] = [...wrapper, binary, ...args];
    const child = spawn(file, rest, { stdio: ['ignore', 'pipe', 'pipe'] });
    const end = () => child.kill('SIGKILL');
    process.once('exit', end);
    const exited = once(child, 'exit').then(() => process.off('exit', end));
    const line = await this.#isReady(child);
    return {
      line,
      /** Ends the program as a crash would: it flushes nothing and tells no client. */
      async kill() {
        end();
        await exited;
      },
    };
  }

  /**
   * Resolves with the ready line. Reads on afterwards, as the program would stop when nobody empties its
   * pipes.
   */
  #isReady(child) {
    return new Promise((resolve, reject) => {
      const printed = [];
      const fail = () => {
        child.kill('SIGKILL');
        reject(new Error(`${this.name} did not start:\n${printed.join('\n')}`));
      };
      const limit = setTimeout(fail, START_LIMIT_MS);
      child.once('exit', fail);
      const read = (line) => {
        printed.push(line);
        if (!this.#ready.test(line)) return;
        clearTimeout(limit);
        child.off('exit', fail);
        resolve(line);
      };
      for (const input of [child.stdout, child.stderr]) createInterface({ input }).on('line', read);
    });
  }
}
