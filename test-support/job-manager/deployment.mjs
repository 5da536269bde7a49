import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { redisJournal } from '../../examples/job-manager/checkpoints.mjs';
import { STEPS } from '../../examples/job-manager/job.mjs';
import { startRedis } from '../brokers/redis.mjs';
import { DelayProxy } from './delay-proxy.mjs';
import { Processes } from './processes.mjs';

const NAMES = ['ada', 'bob', 'eve', 'kim', 'lea', 'max', 'zoe'];

/**
 * Runs the signaling server, the checkpoint store and the workers as separate processes, with a
 * proxy between each worker and the store.
 */
export class Deployment {
  /** @type {Processes} */
  processes;
  /** @type {string[]} */
  workers;
  /** @type {Map<string, DelayProxy>} by worker */
  proxies = new Map();
  #store;
  #folder = mkdtempSync(path.join(tmpdir(), 'doyen-job-manager-'));
  #remove = () => rmSync(this.#folder, { recursive: true, force: true, maxRetries: 3 });

  /**
   * @param {{ workerCount: number, listener: (report: import('./processes.mjs').Report) => void }}
   * options
   */
  constructor({ workerCount, listener }) {
    this.workers = NAMES.slice(0, workerCount);
    this.processes = new Processes(listener);
    process.once('exit', this.#remove);
  }

  /** @param {{ isRedis: boolean, isFenced: boolean }} options */
  async start(options) {
    this.#store = await (options.isRedis ? this.#startRedis() : this.#startStore(options));
    this.processes.start('signaling', script('../../examples/job-manager/signaling.mjs'));
    const { url: signaling } = await this.#untilListening('signaling');
    for (const id of this.workers) await this.#startWorker(id, signaling);
  }

  /** Starts the HTTP store again after it was killed, with its data and behind the same proxies. */
  async restartStore() {
    this.processes.start('store 2', script('../../examples/job-manager/store.mjs'), [this.#folder]);
    const { port } = await this.#untilListening('store 2');
    this.#store.target.port = port;
  }

  /** Returns every checkpoint that the store accepted, oldest first. */
  journal() {
    return this.#store.journal();
  }

  async close() {
    await this.processes.close(this.workers);
    for (const proxy of this.proxies.values()) proxy.close();
    await this.#store?.close();
    this.#remove();
    process.off('exit', this.#remove);
  }

  async #startWorker(id, signaling) {
    const proxy = await DelayProxy.to(this.#store.target);
    this.proxies.set(id, proxy);
    const voteFile = path.join(this.#folder, `${id}.vote`);
    const store = this.#store.url(proxy.port);
    const options = { id, voters: this.workers, voteFile, signaling, store };
    this.processes.start(id, script('worker-process.mjs'), [JSON.stringify(options)]);
  }

  async #startStore({ isFenced }) {
    const args = isFenced ? [this.#folder] : [this.#folder, '--unfenced'];
    this.processes.start('store', script('../../examples/job-manager/store.mjs'), args);
    const { port } = await this.#untilListening('store');
    return {
      target: { host: '127.0.0.1', port },
      url: (proxyPort) => `http://127.0.0.1:${proxyPort}/`,
      journal: () => this.#storeJournal(),
      close: async () => undefined,
    };
  }

  async #startRedis() {
    const redis = await startRedis({ folder: this.#folder, isDurable: true });
    const target = { path: redis.socket };
    this.processes.note({ by: 'redis', type: 'listening' });
    return {
      target,
      url: (proxyPort) => `redis://127.0.0.1:${proxyPort}`,
      journal: () => redisJournal(target),
      close: () => redis.kill(),
    };
  }

  async #storeJournal() {
    const isLast = ({ type, step }) => type === 'stored' && step === STEPS;
    // The worker's report may arrive before the store's.
    await this.processes.until('the last checkpoint', isLast);
    return this.processes.reports.filter(({ type }) => type === 'stored');
  }

  #untilListening(name) {
    const what = `the ${name}'s start`;
    return this.processes.until(what, ({ by, type }) => by === name && type === 'listening');
  }
}

function script(file) {
  return fileURLToPath(new URL(file, import.meta.url));
}
