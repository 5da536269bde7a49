import type { LockRequest, SimLockManager } from './sim-lock-manager.ts';
import type { SimPipe } from './sim-pipe.ts';

export interface PageLocksParts {
  readonly manager: SimLockManager;
  readonly clientId: string;
  readonly toPage: Pick<SimPipe, 'send'>;
  /** Runs a task in the browser process, in order. Does nothing once the page has closed. */
  toBrowser(callback: () => void): void;
  /** Runs a task in the page, immediately or when the page resumes. */
  arrive(callback: () => void): void;
  /** Runs a task after the page has drained its backlog. */
  afterwards(callback: () => void): void;
  /** Whether the page is in `print()`, where Chromium cannot run a lock's callback. */
  isPrinting?(): boolean;
  /** Reports stolen locks late. See {@link SimPageLocks}. */
  readonly isWebKit: boolean;
}

/**
 * A simulated page's `navigator.locks`. Grants and steals arrive in order, so a page that hung may
 * get a callback for a lock it has already lost. WebKit does not reject a stolen lock's promise in
 * a separate task, so there the page learns of it only after the next callback starts.
 */
export class SimPageLocks implements Pick<LockManager, 'request' | 'query'> {
  readonly request: LockManager['request'];
  readonly #parts: PageLocksParts;
  /** Steals that WebKit has yet to report. */
  #unreportedSteals: (() => void)[] = [];

  constructor(parts: PageLocksParts) {
    this.#parts = parts;
    this.request = ((name: string, ...rest: unknown[]) => {
      const callback = rest.at(-1) as LockGrantedCallback<unknown>;
      return this.#request(name, rest.length > 1 ? (rest[0] as LockOptions) : {}, callback);
    }) as LockManager['request'];
  }

  query(): Promise<LockManagerSnapshot> {
    const { manager, toBrowser, toPage, arrive } = this.#parts;
    return new Promise((resolve) => {
      toBrowser(() => {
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

    const { manager, clientId, toBrowser, toPage, arrive, isPrinting } = this.#parts;
    return new Promise((resolve, reject) => {
      const release = () => toBrowser(() => manager.release(request));
      // Aborting works even after the grant, until the callback is invoked.
      const abort = () => {
        release();
        reject(signal?.reason);
      };

      const begin = (isHeld: boolean) => {
        if (signal?.aborted) return;
        signal?.removeEventListener('abort', abort);
        const work = resultOf(() => callback(isHeld ? { name, mode } : null));
        work.then(resolve, reject);
        if (isHeld) work.then(release, release);
      };

      const answer = (isHeld: boolean) => {
        if (!isPrinting?.()) {
          arrive(() => this.#call(() => begin(isHeld)));
          return;
        }
        release();
        arrive(() => reject(new Error('The provided callback is no longer runnable.')));
      };

      const request: LockRequest = {
        name,
        mode,
        clientId,
        how: steal ? 'steal' : ifAvailable ? 'ifAvailable' : 'wait',
        answered: (isHeld) => toPage.send(() => answer(isHeld)),
        stolen: () => toPage.send(() => arrive(() => this.#revoke(() => reject(stolen())))),
      };
      signal?.addEventListener('abort', abort);
      toBrowser(() => manager.request(request));
    });
  }

  #call(begin: () => void): void {
    this.#reportSteals();
    begin();
  }

  #revoke(notify: () => void): void {
    if (!this.#parts.isWebKit) {
      notify();
      return;
    }
    this.#unreportedSteals.push(notify);
    this.#parts.afterwards(() => this.#reportSteals());
  }

  #reportSteals(): void {
    for (const notify of this.#unreportedSteals.splice(0)) notify();
  }
}

/** Returns why the platform would reject the request, or `null` if it is valid. */
function problemOf(name: string, options: LockOptions): string | null {
  const { signal, mode, steal, ifAvailable } = options;
  if (name.startsWith('-')) return 'names must not begin with -';
  if (steal && ifAvailable) return 'steal and ifAvailable are mutually exclusive';
  if (steal && mode === 'shared') return 'only exclusive locks can be stolen';
  return signal && (steal || ifAvailable)
    ? 'signal cannot be combined with steal or ifAvailable'
    : null;
}

async function resultOf(work: () => unknown): Promise<unknown> {
  return work();
}

function stolen(): DOMException {
  return new DOMException('The lock was stolen by another request.', 'AbortError');
}
