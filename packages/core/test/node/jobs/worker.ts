import type { Term } from '../../../src/index.ts';
import type { SimNode, Simulation } from '../../../src/testing/index.ts';

/** What the members of a schedule depend on, and what they have done. */
export interface Workplace {
  readonly sim: Simulation;
  readonly workers: Worker[];
  /** The ids of the members on which the job throws. */
  readonly broken: Set<string>;
  /** Set while the fence and `minEpoch` fail. */
  fenceOutage: 'refuses' | 'hangs' | null;
  /** Called when a run starts although another has not finished. */
  onOverlap(started: Worker, running: Worker): void;
}

/** One run of a member, with a job that polls and takes a while to clean up. */
export class Worker {
  readonly node: SimNode;
  readonly version: number;
  /** When the job last completed a poll. */
  polledAt = -Infinity;
  /** The number of runs that have started and not finished. */
  runCount = 0;
  /** Why `lead()` rejected, other than by being canceled. */
  rejection: string | null = null;
  readonly #place: Workplace;
  readonly #cleanupMs: number;
  #call: AbortController | null = null;
  #isCrashed = false;
  #isLeaving = false;

  constructor(place: Workplace, node: SimNode, cleanupMs: number, version: number) {
    this.node = node;
    this.#place = place;
    this.#cleanupMs = cleanupMs;
    this.version = version;
  }

  lead(): void {
    if (this.#call) return;
    this.#call = new AbortController();
    const { signal } = this.#call;
    const fences = [{ open: (token: Term['token']) => this.#openFence(token) }];
    this.node.leadership
      .lead((term) => this.#work(term), { signal, fences, version: this.version })
      .catch((error) => {
        if (!signal.aborted) this.rejection = String(error);
      });
  }

  cancel(): void {
    this.#call?.abort();
    this.#call = null;
  }

  crash(): void {
    this.#isCrashed = true;
    this.#place.sim.crash(this.node.id);
  }

  /** The guide's SIGTERM handler: the process exits as soon as `leave()` resolves. */
  async terminate(): Promise<void> {
    this.#isLeaving = true;
    await this.node.leave();
  }

  get isAlive(): boolean {
    return !this.#isCrashed && !this.node.hasEnded;
  }

  /** Whether faults can still be applied to it. */
  get isPresent(): boolean {
    return this.isAlive && !this.#isLeaving;
  }

  get isRunning(): boolean {
    return !this.#isCrashed && this.runCount > 0;
  }

  get wantsJob(): boolean {
    return this.isPresent && this.#call !== null;
  }

  async #work({ signal }: Term): Promise<void> {
    const { sim, workers, broken } = this.#place;
    const { id } = this.node;
    const running = workers.find((worker) => worker.isRunning);
    if (running) this.#place.onOverlap(this, running);
    this.runCount += 1;
    try {
      while (true) {
        if (broken.has(id)) throw new Error('HTTP 503');
        this.polledAt = sim.now;
        await sim.sleep(POLL_MS, { signal, node: id });
      }
    } finally {
      if (signal.aborted) await sim.sleep(this.#cleanupMs);
      this.runCount -= 1;
    }
  }

  async #openFence(token: Term['token']): Promise<void> {
    const fence = await reachFence(this.#place);
    if (fence.admit(token) === 'admitted') return;
    const highestEpoch = fence.highestEpoch();
    throw Object.assign(new Error('fenced'), { code: 'fenced', highestEpoch });
  }
}

export async function reachFence({ sim, fenceOutage }: Workplace) {
  if (fenceOutage === 'hangs') await new Promise(() => undefined);
  if (fenceOutage === 'refuses') throw new Error('ECONNREFUSED');
  return sim.fence('mail');
}

export const POLL_MS = 500;
