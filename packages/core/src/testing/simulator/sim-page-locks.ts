import type { LockClaim, SimLockManager } from './sim-lock-manager.ts';
import type { SimPipe } from './sim-pipe.ts';

/** What the locks of a page need of their surroundings. */
export interface PageLocksParts {
  readonly manager: SimLockManager;
  readonly clientId: string;
  readonly toPage: SimPipe;
  /** Runs something in the browser's own process, in order; nothing, once the page is no more. */
  tell(happen: () => void): void;
  /** Runs a task of the page, now or when the page goes on. */
  arrive(happen: () => void): void;
  /** Runs something after all tasks that the page has to catch up with. */
  afterwards(happen: () => void): void;
  /** As WebKit does it: see {@link SimPageLocks}. */
  readonly isWebKit: boolean;
}

/**
 * `navigator.locks` of one simulated page. Grants and thefts come in the order in which they
 * happened, so that a page that hung is called back for a lock that it has lost meanwhile. WebKit
 * rejects the promise of a stolen lock in no task of its own: the page hears of the theft only once the
 * next callback has begun.
 */
export class SimPageLocks implements Pick<LockManager, 'request' | 'query'> {
  readonly request: LockManager['request'];
  readonly #parts: PageLocksParts;
  /** Thefts that WebKit still has to tell of. */
  #untold: (() => void)[] = [];

  constructor(parts: PageLocksParts) {
    this.#parts = parts;
    this.request = ((name: string, ...rest: unknown[]) => {
      const callback = rest.at(-1) as LockGrantedCallback<unknown>;
      return this.#request(name, rest.length > 1 ? (rest[0] as LockOptions) : {}, callback);
    }) as LockManager['request'];
  }

  query(): Promise<LockManagerSnapshot> {
    const { manager, tell, toPage, arrive } = this.#parts;
    return new Promise((resolve) => {
      tell(() => {
        const snapshot = manager.snapshot();
        toPage.send(() => arrive(() => resolve(snapshot)));
      });
    });
  }

  #request(
    name: string,
    options: LockOptions,
    callback: LockGrantedCallback<unknown>,
  ): Promise<unknown> {
    const problem = problemOf(name, options);
    if (problem !== null) return Promise.reject(new DOMException(problem, 'NotSupportedError'));
    const { signal, mode = 'exclusive', steal, ifAvailable } = options;
    if (signal?.aborted) return Promise.reject(signal.reason);
    const { manager, clientId, tell, toPage, arrive } = this.#parts;
    return new Promise((resolve, reject) => {
      const giveBack = () => tell(() => manager.giveBack(claim));
      // Also after the grant, as long as the callback has not been called.
      const abort = () => {
        giveBack();
        reject(signal?.reason);
      };
      const begin = (isHeld: boolean) => {
        if (signal?.aborted) return;
        signal?.removeEventListener('abort', abort);
        const work = resultOf(() => callback(isHeld ? { name, mode } : null));
        work.then(resolve, reject);
        if (isHeld) work.then(giveBack, giveBack);
      };
      const claim: LockClaim = {
        name,
        mode,
        clientId,
        how: steal ? 'steal' : ifAvailable ? 'ifAvailable' : 'wait',
        answered: (isHeld) => toPage.send(() => arrive(() => this.#call(() => begin(isHeld)))),
        stolen: () => toPage.send(() => arrive(() => this.#rob(() => reject(stolen())))),
      };
      signal?.addEventListener('abort', abort);
      tell(() => manager.ask(claim));
    });
  }

  #call(begin: () => void): void {
    this.#tellThefts();
    begin();
  }

  #rob(tell: () => void): void {
    if (!this.#parts.isWebKit) return tell();
    this.#untold.push(tell);
    this.#parts.afterwards(() => this.#tellThefts());
  }

  #tellThefts(): void {
    for (const tell of this.#untold.splice(0)) tell();
  }
}

/** Why the platform refuses a request; `null` when it does not. */
function problemOf(name: string, options: LockOptions): string | null {
  const { signal, mode, steal, ifAvailable } = options;
  if (name.startsWith('-')) return 'names must not begin with -';
  if (steal && ifAvailable) return 'steal and ifAvailable exclude each other';
  if (steal && mode === 'shared') return 'only exclusive locks can be stolen';
  return signal && (steal || ifAvailable) ? 'signal is for requests that wait' : null;
}

async function resultOf(work: () => unknown): Promise<unknown> {
  return work();
}

function stolen(): DOMException {
  return new DOMException('The lock was stolen by another request.', 'AbortError');
}
