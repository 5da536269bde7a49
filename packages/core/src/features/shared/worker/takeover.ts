import { withResolvers } from '../../../base/promise.ts';
import { watchStorage } from '../sentinel.ts';

/**
 * Resolves once the previous leader's worker has ended, or after `GRACE_MS`. From then on, only opening
 * an OPFS file waits for it.
 *
 * A hung page cannot terminate its worker. So workers announce their epochs to each other, and one that
 * hears a higher epoch calls `onExit`, closes its files, releases a Web Lock and exits. It also exits when
 * site data is cleared: epochs then start over, so it would outrank all of its successors.
 */
export async function takeOver(
  cluster: string,
  epoch: number,
  onExit: (reason: 'superseded' | 'cleared') => void,
): Promise<void> {
  const name = `doyen-worker/${cluster}`;
  const exited = withResolvers<void>();
  const acquired = withResolvers<void>();
  const closeFiles = trackFiles(acquired.promise);
  let isHolding = false;
  let isExiting = false;
  const channel = new BroadcastChannel(name);
  const exit: typeof onExit = (reason) => {
    if (isExiting) return;
    isExiting = true;
    channel.close();
    onExit(reason);
    closeFiles();
    exited.resolve();
    if (!isHolding) close();
  };
  watchStorage(() => exit('cleared'));
  channel.onmessage = ({ data }) => {
    // A deposed leader's worker that was slow to load has missed this one's announcement.
    if (data < epoch) channel.postMessage(epoch);
    if (data > epoch) exit('superseded');
  };
  channel.postMessage(epoch);
  const hold = (): Promise<void> => {
    isHolding = true;
    if (!isExiting) acquired.resolve();
    return exited.promise;
  };
  // Plain HTTP has no Web Locks, but no OPFS either.
  (navigator.locks?.request(name, hold) ?? hold()).then(() => close(), acquired.reject);
  await Promise.race([acquired.promise, new Promise((resolve) => setTimeout(resolve, GRACE_MS))]);
}

/** A suspended worker cannot hear its successor. In WebKit, neither can one whose page hangs. */
const GRACE_MS = 3000;

/** Firefox keeps an exited worker's files locked while its page hangs, so they are closed explicitly. */
function trackFiles(released: Promise<void>): () => void {
  type Handle = { close(): void };
  const handles = new Set<WeakRef<Handle>>();
  const collected = new FinalizationRegistry<WeakRef<Handle>>((ref) => handles.delete(ref));
  const prototype = Object(globalThis.FileSystemFileHandle?.prototype);
  const create = prototype.createSyncAccessHandle;
  let isClosed = false;
  prototype.createSyncAccessHandle &&= async function (this: unknown, ...args: unknown[]) {
    await released;
    const handle: Handle = await create.apply(this, args);
    // The worker began to exit while the file was opening, so the cleanup has missed this handle.
    if (isClosed) handle.close();
    const ref = new WeakRef(handle);
    handles.add(ref);
    collected.register(handle, ref);
    return handle;
  };
  return () => {
    isClosed = true;
    for (const ref of handles) ref.deref()?.close();
  };
}
