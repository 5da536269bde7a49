import { MAX_TIMER_MS } from './host.ts';

/** The part of a `Worker` that Doyen uses. */
export type TimerWorker = Pick<Worker, 'postMessage' | 'terminate' | 'onmessage' | 'onerror'>;

/**
 * The script of the worker: it answers `[number, milliseconds]` with the number after so many milliseconds.
 * A page that may not make a worker from a `blob:` address can serve this line as a file.
 */
export const WORKER_SCRIPT =
  'onmessage = ({ data: [id, ms] }) => setTimeout(() => postMessage(id), ms);';

/**
 * Timers that go on in a hidden page. Browsers slow the timers of hidden pages down to one a second,
 * later to one a minute, but neither those of workers nor messages. So while the page is hidden each
 * timer is set twice, here and in a worker; whichever fires first counts. Where no worker can be had
 * the plain timer remains, and messages of others still wake the node.
 */
export class WorkerTimer {
  readonly #make: (() => TimerWorker) | false;
  readonly #blocked: (why: string) => void;
  readonly #callbacks = new Map<number, () => void>();
  #worker: TimerWorker | null = null;
  #isBlocked = false;
  #count = 0;

  /** `make` may throw. `blocked` is called once when no worker can be had. */
  constructor(make: (() => TimerWorker) | false, blocked: (why: string) => void) {
    this.#make = make;
    this.#blocked = blocked;
  }

  /** Calls back once after at least `delayMs`; returns how to cancel. */
  set(callback: () => void, delayMs: number): () => void {
    const id = this.#count++;
    const worker = isHidden() ? this.#ready() : null;
    const ms = Math.min(Math.ceil(delayMs), MAX_TIMER_MS);
    const plain = setTimeout(() => fire(), ms);
    const cancel = () => {
      clearTimeout(plain);
      this.#callbacks.delete(id);
    };
    const fire = () => {
      cancel();
      callback();
    };
    if (worker) {
      this.#callbacks.set(id, fire);
      worker.postMessage([id, ms]);
    }
    return cancel;
  }

  /** Ends the worker. All timers, also those set later, are then plain ones. */
  close(): void {
    this.#isBlocked = true;
    this.#worker?.terminate();
    this.#worker = null;
    this.#callbacks.clear();
  }

  #ready(): TimerWorker | null {
    if (this.#worker || this.#isBlocked || !this.#make) return this.#worker;
    try {
      this.#worker = this.#make();
    } catch (error) {
      this.#fail(String(error));
      return null;
    }
    this.#worker.onmessage = ({ data }) => this.#callbacks.get(data)?.();
    this.#worker.onerror = (event) => {
      // It is dealt with here; otherwise it would be an error of the page as well.
      event.preventDefault();
      this.#fail(event.message || 'the worker did not start');
    };
    return this.#worker;
  }

  #fail(why: string): void {
    if (this.#isBlocked) return;
    this.close();
    this.#blocked(`${why}. Hidden pages are slow here: allow worker-src blob:`);
  }
}

/** A worker from a `blob:` address, so that it needs no file. */
export function blobWorker(): TimerWorker {
  const address = URL.createObjectURL(new Blob([WORKER_SCRIPT], { type: 'text/javascript' }));
  try {
    return new Worker(address, { name: 'doyen timers' });
  } finally {
    URL.revokeObjectURL(address);
  }
}

function isHidden(): boolean {
  return typeof document !== 'undefined' && document.visibilityState === 'hidden';
}
