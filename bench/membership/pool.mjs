import os from 'node:os';
import { Worker } from 'node:worker_threads';

/** Limited because each worker holds a large cluster in memory. */
const MAX_WORKERS = 4;

/** A worker thread pool with a FIFO queue. */
export class Pool {
  #workers;
  #idle;
  #queue = [];

  constructor(count = Math.min(MAX_WORKERS, os.availableParallelism())) {
    const script = new URL('worker.mjs', import.meta.url);
    this.#workers = Array.from({ length: count }, () => new Worker(script));
    this.#idle = [...this.#workers];
  }

  /** Resolves with the results in job order, or rejects with an error naming the failed job. */
  all(jobs) {
    return Promise.all(jobs.map((job) => this.#run(job)));
  }

  async close() {
    await Promise.all(this.#workers.map((worker) => worker.terminate()));
  }

  #run(job) {
    return new Promise((resolve, reject) => {
      this.#queue.push({ job, resolve, reject });
      this.#next();
    });
  }

  #next() {
    if (this.#queue.length === 0 || this.#idle.length === 0) return;
    const worker = this.#idle.pop();
    const { job, resolve, reject } = this.#queue.shift();
    worker.once('message', ({ result, problem }) => {
      this.#idle.push(worker);
      if (problem === undefined) resolve(result);
      else reject(new Error(`${JSON.stringify(job)}: ${problem}`));
      this.#next();
    });
    worker.postMessage(job);
  }
}
