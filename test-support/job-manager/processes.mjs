import { fork } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';

/** A graceful leave takes at most a second, so a worker that takes this long is hung. */
const LEAVE_LIMIT_MS = 5_000;

/** Manages named child processes and collects their reports. */
export class Processes {
  /** @type {Report[]} everything that was reported, oldest first */
  reports = [];
  #children = new Map();
  #failure = new AbortController();
  #waiters = new Set();
  #listener;

  /**
   * @typedef {{ by: string, type: string } & Record<string, any>} Report
   * @param {(report: Report) => void} listener called for every report
   */
  constructor(listener) {
    this.#listener = listener;
    process.once('exit', this.#kill);
  }

  /** Starts a process that reports over its IPC channel. */
  start(name, script, args = []) {
    const child = fork(script, args, { env: { ...process.env, ...SECRETS } });
    this.#children.set(name, child);
    child.on('message', (/** @type {object} */ report) => this.note({ by: name, ...report }));
    child.once('exit', (code, signal) => {
      // `kill()` has removed a process whose exit is expected.
      if (this.#children.delete(name))
        this.fail(`${name} exited: ${signal ?? `exit code ${code}`}`);
    });
  }

  /** Kills a process without failing the run. */
  async kill(name) {
    const child = this.#children.get(name);
    this.#children.delete(name);
    child.kill('SIGKILL');
    await once(child, 'exit');
  }

  /** Sends a command to a worker. */
  order(name, order, members = []) {
    // Ignore send errors: the exit handler already reports a dead worker.
    this.#children.get(name)?.send({ order, members }, () => undefined);
  }

  /** Records a report from a child process or from the harness. */
  note(report) {
    this.reports.push(report);
    this.#listener(report);
    for (const check of this.#waiters) check();
  }

  /** Resolves with the first past or future report that satisfies `isMet`. */
  until(what, isMet) {
    return new Promise((resolve, reject) => {
      const { signal } = this.#failure;
      const check = () => {
        const report = this.reports.find(isMet);
        if (!report && !signal.aborted) return;
        this.#waiters.delete(check);
        if (report) resolve(report);
        else reject(new Error(`Failed while waiting for ${what}: ${signal.reason}`));
      };
      this.#waiters.add(check);
      check();
    });
  }

  /** Rejects all pending and future waits. */
  fail(reason) {
    this.#failure.abort(reason);
    for (const check of this.#waiters) check();
  }

  /** Asks the `leaving` workers to leave gracefully, then kills all remaining processes. */
  async close(leaving) {
    const exits = [...this.#children.values()].map((child) => once(child, 'exit'));
    const left = leaving.map((name) => this.#children.get(name)).filter((child) => child);
    for (const name of leaving) this.order(name, 'leave');
    await Promise.race([
      Promise.all(left.map((child) => once(child, 'exit'))),
      sleep(LEAVE_LIMIT_MS, undefined, { ref: false }),
    ]);
    this.#kill();
    await Promise.all(exits);
    process.off('exit', this.#kill);
  }

  #kill = () => {
    for (const child of this.#children.values()) child.kill('SIGKILL');
  };
}

const randomSecret = () => randomBytes(32).toString('base64url');
/** The secret of the workers' cluster, and their password for the checkpoint store. */
const SECRETS = { SECRET: randomSecret(), STORE_TOKEN: randomSecret() };
