import { inWorker, shared } from '../../../../../src/features/shared/index.ts';
import type factory from './worker.ts';

const { openTimeoutMs } = Object.fromEntries(new URLSearchParams(location.search));
const resource = shared(
  'startup',
  inWorker<typeof factory>(() => new Worker('/worker.js', { type: 'module' })),
  { keyed: false, openTimeoutMs: Number(openTimeoutMs), workerHangTimeoutMs: 1000 },
);
resource.subscribe(() => undefined);

const page = {
  view() {
    const { status, error } = resource.getSnapshot();
    return { status, code: error?.code };
  },
  ping: (timeoutMs: number) =>
    resource.api.ping(undefined, { timeoutMs }).catch(({ code, message }) => ({ code, message })),
};

export type StartupPage = typeof page;
Object.assign(globalThis, { page });
