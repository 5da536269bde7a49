// @ts-check
import { readdirSync, readFileSync } from 'node:fs';

/** Linux reports CPU time to programs in hundredths of a second. */
const TICK_MS = 10;
const SAMPLE_MS = 200;

/**
 * Adds up the CPU time of a process and its descendants, on Linux.
 *
 * The kernel's own total for children leaves out orphans, and killing a browser makes orphans of
 * its tabs. This samples each process instead, and so misses what one does after its last sample.
 */
export class CpuMeter {
  /** @type {Map<number, number>} The ticks of each live descendant, as of the last sample. */
  #ticks = new Map();
  /** @type {Set<number>} The machine's other processes, which need not be read again. */
  #others = new Set();
  #totalTicks = 0;
  #timer = setInterval(() => this.#sample(), SAMPLE_MS).unref();

  /** @param {number} pid */
  constructor(pid) {
    this.#ticks.set(pid, 0);
  }

  /** Returns the CPU time in milliseconds. */
  stop() {
    clearInterval(this.#timer);
    return this.#totalTicks * TICK_MS;
  }

  #sample() {
    const pids = new Set(readdirSync('/proc').map(Number).filter(Boolean));
    // An id that has disappeared can be given to an unrelated process.
    this.#others = this.#others.intersection(pids);
    for (const pid of this.#ticks.keys()) if (!pids.has(pid)) this.#ticks.delete(pid);

    for (const pid of pids.difference(this.#others)) this.#visit(pid);
  }

  /** @param {number} pid */
  #visit(pid) {
    const status = statusOf(pid);
    if (!status) return;

    if (!this.#ticks.has(pid)) {
      // Once ids have wrapped around, a child can come before its parent.
      const { parent } = status;
      if (!this.#ticks.has(parent) && !this.#others.has(parent)) this.#visit(parent);
      if (!this.#ticks.has(parent)) {
        this.#others.add(pid);
        return;
      }
    }

    this.#totalTicks += status.ticks - (this.#ticks.get(pid) ?? 0);
    this.#ticks.set(pid, status.ticks);
  }
}

/** @param {number} pid */
function statusOf(pid) {
  try {
    // See proc_pid_stat(5). The fields follow the program's name, which can contain anything.
    const text = readFileSync(`/proc/${pid}/stat`, 'utf8');
    const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
    return { parent: Number(fields[1]), ticks: Number(fields[11]) + Number(fields[12]) };
  } catch {
    // The process has exited.
    return undefined;
  }
}
