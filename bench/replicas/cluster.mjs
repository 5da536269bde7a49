import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { until } from '../until.mjs';

/** A set of processes with a temporary folder. Their output tells which of them leads. */
export class Cluster {
  folder = mkdtempSync(path.join(os.tmpdir(), 'doyen-replicas-'));
  /** The processes that compete for leadership. */
  replicas = [];
  #processes = [];

  constructor() {
    process.once('exit', this.close);
  }

  /**
   * Starts a process with only the variables in `env`, so that the shell cannot change its
   * defaults.
   *
   * @param {string[]} command
   * @param {{ ready?: RegExp, leads: RegExp, follows?: RegExp }} lines What it prints on each
   * event.
   */
  start([file, ...args], { ready, leads, follows }, env = {}) {
    const child = spawn(file, args, { env, stdio: ['ignore', 'pipe', 'pipe'] });
    const replica = {
      isReady: !ready,
      isLeader: false,
      electedAt: -Infinity,
      signal: (name) => child.kill(name),
    };
    const printed = [];
    const onLine = (line) => {
      printed.push(line);
      if (ready?.test(line)) replica.isReady = true;
      if (follows?.test(line)) replica.isLeader = false;
      if (leads.test(line))
        Object.assign(replica, { isLeader: true, electedAt: performance.now() });
    };
    for (const input of [child.stdout, child.stderr]) createInterface({ input }).on('line', onLine);
    child.once('close', (_, signal) => {
      if (signal !== 'SIGKILL') throw new Error(`${file} exited:\n${printed.join('\n')}`);
    });
    this.#processes.push(replica);
    return replica;
  }

  /**
   * Waits until all replicas are ready and exactly one leads. Returns them, with the leader first.
   */
  async settle() {
    const leaders = () => this.replicas.filter(({ isLeader }) => isLeader);
    const isSettled = () => this.replicas.every(({ isReady }) => isReady) && leaders().length === 1;
    await until(isSettled, 'one leader');
    return this.replicas.toSorted((a, b) => b.isLeader - a.isLeader);
  }

  close = () => {
    process.off('exit', this.close);
    for (const { signal } of this.#processes) signal('SIGKILL');
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 });
  };
}
