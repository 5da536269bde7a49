import { shared } from '@doyen/core/shared';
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
  async join(): Promise<void> {
    const node = await join({ cluster: 'strict' });
    node.addEventListener('fault', ({ code }) => seen.faults.push(code));
  },
  async shared(): Promise<void> {
    const resource = shared('strict', () => ({ ping: () => undefined }));
    resource.subscribe(() => undefined);
    await resource.api.ping();
  },
};

export type StrictPage = typeof page;

Object.assign(globalThis, { page });
