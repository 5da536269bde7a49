import { inWorker, shared } from '@doyen/core/shared';
import { join, setTimerWorker } from '@doyen/core/tabs';

const seen = { ticks: 0, faults: [] as string[], violations: [] as string[] };

// Playwright never hides a page.
Object.defineProperty(document, 'visibilityState', { value: 'hidden' });
addEventListener('securitypolicyviolation', ({ blockedURI }) => seen.violations.push(blockedURI));

/** The API that a hidden page with a strict policy exposes to tests. */
const page = {
  seen,
  useScript(url: string): void {
    setTimerWorker(() => {
      const worker = new Worker(url);
      worker.addEventListener('message', () => (seen.ticks += 1));
      return worker;
    });
  },
  /** Counts the ticks of the default timer worker. */
  watchWorkers(): void {
    globalThis.Worker = class extends Worker {
      constructor(url: string | URL, options?: WorkerOptions) {
        super(url, options);
        if (options?.name) this.addEventListener('message', () => (seen.ticks += 1));
      }
    };
  },
  /** The setup that the troubleshooting guide recommends. */
  async useOwnPolicy(timers: string | undefined): Promise<unknown> {
    const policy = Object(globalThis).trustedTypes.createPolicy('app', { createScriptURL: String });
    if (timers) page.useScript(policy.createScriptURL(timers));
    const factory = inWorker<() => { ping(): string }>(
      () => new Worker(policy.createScriptURL('/strict-worker.js'), { type: 'module' }),
    );
    const resource = shared('trusted', factory, { keyed: false });
    resource.subscribe(() => undefined);
    return resource.api.ping();
  },
  async join(): Promise<void> {
    const node = await join({ cluster: 'strict' });
    node.addEventListener('fault', ({ code }) => seen.faults.push(code));
  },
  async shared(): Promise<void> {
    const resource = shared('strict', () => ({ ping: () => undefined }), { keyed: false });
    resource.subscribe(() => undefined);
    await resource.api.ping();
  },
};

export type StrictPage = typeof page;

Object.assign(globalThis, { page });
