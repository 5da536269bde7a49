import { fork } from 'node:child_process';
import { once } from 'node:events';

const ANSWER_LIMIT_MS = 120_000;

/** A child process that handles one request at a time. */
export class Process {
  #child;
  #ended;

  constructor(script, args = []) {
    this.#child = fork(script, args, {
      execArgv: ['--expose-gc'],
      // JSON cannot represent `Infinity`.
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    });
    this.#ended = once(this.#child, 'exit').then(([code]) => {
      throw new Error(`${[script, ...args].join(' ')} ended with code ${code}.`);
    });
    // `nextMessage()` reports the exit. Avoid an unhandled rejection when no call is waiting.
    this.#ended.catch(() => undefined);
  }

  ask(question) {
    this.#child.send(question);
    return this.nextMessage();
  }

  /** Resolves with the next message. Rejects if the process exits or times out. */
  async nextMessage() {
    const signal = AbortSignal.timeout(ANSWER_LIMIT_MS);
    const [message] = await Promise.race([once(this.#child, 'message', { signal }), this.#ended]);
    return message;
  }

  async end() {
    this.#child.kill('SIGKILL');
    await this.#ended.catch(() => undefined);
  }
}
