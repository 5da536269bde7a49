import { getLink } from './link.ts';
import workerUrl from './server-worker.ts?worker&url';

const WORKER = 'The worker that stands in for the server';
/** Includes the time to download the worker. */
const START_TIMEOUT_MS = 30_000;

let dedicatedWorker: Worker | undefined;

/**
 * Starts the server's worker, unless another tab has, and keeps one running.
 *
 * @throws an error whose message addresses the visitor.
 */
export async function startStandIn(): Promise<void> {
  if (!isSecureContext) throw new Error(`${WORKER} needs HTTPS. Open this page with https://.`);
  if (!navigator.locks) throw new Error(`${WORKER} needs Web Locks. Try a newer browser.`);

  // WebKit discards the lock requests of a page in the back/forward cache, so the restored page
  // would never learn that its server has ended in the meantime.
  addEventListener('pageshow', ({ persisted }) => persisted && location.reload());

  // A dedicated worker freezes with its tab, and would keep its lock while it serves nobody.
  document.addEventListener('freeze', () => {
    dedicatedWorker?.terminate();
    dedicatedWorker = undefined;
  });

  try {
    await connect();
  } catch (cause) {
    throw new Error(`${WORKER} ${problemOf(cause)}`, { cause });
  }
  void restartWhenLost();
}

function connect(): Promise<unknown> {
  return new Promise((resolve, reject) => {
    startWorker('').onerror = reject;
    getLink().then(resolve, reject);
    setTimeout(reject, START_TIMEOUT_MS, new DOMException('No server answered.', 'TimeoutError'));
  });
}

function problemOf(cause: unknown): string {
  switch (Object(cause).name) {
    case 'SecurityError':
      return 'needs site data, which this browser blocks. Allow it, and reload.';
    case 'TimeoutError':
      return 'does not respond. Close the demo’s other tabs, and reload.';
    default:
      return 'could not be loaded. Check your connection, and reload.';
  }
}

/** A SharedWorker runs in the process of the tab that started it, and dies if that tab crashes. */
async function restartWhenLost(): Promise<void> {
  while (true) {
    const link = await getLink();
    await link.lost;

    // Under the old name, Firefox would connect to the dead worker. All tabs pick the same new one.
    startWorker(link.serverId);
  }
}

/** Without SharedWorker, each tab runs a worker, and one of them at a time is the server. */
function startWorker(name: string): AbstractWorker {
  if (globalThis.SharedWorker) return new SharedWorker(workerUrl, { type: 'module', name });

  dedicatedWorker ??= new Worker(workerUrl, { type: 'module' });
  return dedicatedWorker;
}
