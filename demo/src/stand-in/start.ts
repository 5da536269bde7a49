import { getLink, type Link } from './link.ts';
import workerUrl from './server-worker.ts?worker&url';

const WORKER = 'The worker that stands in for the server';

let dedicatedWorker: Worker | undefined;

/**
 * Starts the server's worker, unless another tab has, and keeps one running.
 *
 * @throws an error whose message addresses the visitor.
 */
export async function startStandIn(): Promise<void> {
  if (!isSecureContext) throw new Error(`${WORKER} needs HTTPS. Open this page with https://.`);
  if (!navigator.locks) throw new Error(`${WORKER} needs Web Locks. Try a newer browser.`);

  const link = await connect().catch((cause) => {
    const problem =
      cause.name === 'SecurityError'
        ? 'needs site data, which this browser blocks. Allow it, and reload.'
        : 'could not be loaded. Check your connection, and reload.';
    throw new Error(`${WORKER} ${problem}`, { cause });
  });
  void restartWhenLost(link);
}

/** A SharedWorker runs in the process of the tab that started it, and dies if that tab crashes. */
async function restartWhenLost(link: Link): Promise<void> {
  await link.lost;
  void restartWhenLost(await connect());
}

function connect(): Promise<Link> {
  return new Promise((resolve, reject) => {
    startWorker().onerror = () => reject(new Error(`Cannot run ${workerUrl}`));
    getLink().then(resolve, reject);
  });
}

/** Without SharedWorker, each tab runs a worker, and one of them at a time is the server. */
function startWorker(): AbstractWorker {
  if (globalThis.SharedWorker) return new SharedWorker(workerUrl, { type: 'module' });

  dedicatedWorker ??= new Worker(workerUrl, { type: 'module' });
  return dedicatedWorker;
}
