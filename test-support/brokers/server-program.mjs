import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { Program } from '../programs/program.mjs';

/** Startup usually takes about 30 ms, but much longer on a busy machine. */
const START_LIMIT_MS = 20_000;

/** An external server that tests need, such as a database. */
export class ServerProgram extends Program {
  #ready;

  /**
   * @param {ConstructorParameters<typeof Program>[0] & { ready: RegExp }} options
   * `ready` matches the line that the server prints once it has started.
   */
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
      /** Kills the server without letting it flush data or notify clients. */
      async kill() {
        end();
        await exited;
      },
    };
  }

  /** Resolves with the ready line. Keeps reading afterward so that full pipes never block it. */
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
