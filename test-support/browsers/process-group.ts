import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { superviseGroup } from '../programs/command.mjs';
import type { Killable } from './browser.ts';

/** A process and all of its descendants. */
export class ProcessGroup implements Killable {
  readonly #file: string;
  readonly #child: ChildProcess;
  readonly #killGroup: () => void;
  readonly #exited: Promise<unknown>;

  /** `env` extends the current environment. */
  constructor(file: string, args: readonly string[], env: Readonly<Record<string, string>> = {}) {
    this.#file = file;
    this.#child = spawn(file, args, {
      env: { ...process.env, ...env },
      detached: true,
      stdio: ['ignore', 'ignore', 'pipe', 'pipe'],
    });
    this.#killGroup = superviseGroup(this.#child);
    this.#exited = once(this.#child, 'exit');
    // Drain the pipes, or the process would eventually block.
    for (const output of this.#child.stdio.slice(2)) (output as Readable).resume();
  }

  /** Waits for a matching line on stderr or descriptor 3, and returns its first capture group. */
  async waitForOutput(pattern: RegExp, descriptor: 2 | 3 = 2): Promise<string> {
    const output = this.#child.stdio[descriptor] as Readable;
    for await (const line of createInterface({ input: output })) {
      const found = pattern.exec(line)?.[1];
      if (found === undefined) continue;
      output.resume();
      return found;
    }
    throw new Error(`${this.#file} exited before printing ${pattern}`);
  }

  async kill(): Promise<void> {
    this.#killGroup();
    await this.#exited;
  }

  /**
   * Kills a page's process. Browsers do not expose its pid, so this allocates memory in the page
   * and looks for the process that grows.
   */
  async killGrowing(evaluate: (grow: () => void) => Promise<unknown>): Promise<void> {
    const before = this.#sizes();
    await evaluate(grow);
    // Ignore new processes, which grow because they are starting.
    const grown = [...this.#sizes()].filter(
      ([pid, bytes]) => bytes - (before.get(pid) ?? bytes) > GROWTH_BYTES / 2,
    );
    const [[pid] = [], ...others] = grown;
    if (pid === undefined || others.length > 0) throw new Error(`${grown.length} processes grew.`);
    process.kill(pid, 'SIGKILL');
  }

  /** Returns the resident memory of each process in the group. */
  #sizes(): Map<number, number> {
    const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
    return new Map(pids.flatMap((pid) => this.#sizeOf(Number(pid))));
  }

  #sizeOf(pid: number): [pid: number, bytes: number][] {
    try {
      const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
      // The name may contain spaces. It is followed by state, parent, group, …
      const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
      return Number(fields[2]) === this.#child.pid ? [[pid, Number(fields[21]) * PAGE_BYTES]] : [];
    } catch {
      // The process has exited.
      return [];
    }
  }
}

/** Runs in the page. */
function grow(): void {
  Object.assign(globalThis, { ballast: new Uint8Array(256 * 1024 * 1024).fill(1) });
}

/** More than a process allocates during startup. */
const GROWTH_BYTES = 256 * 1024 * 1024;
const PAGE_BYTES = 4096;
