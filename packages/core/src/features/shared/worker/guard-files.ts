/**
 * Makes this worker's writes to OPFS and Cache Storage wait for `untilAlone()`, and refuses them
 * once `signal` has aborted (H9a).
 *
 * Early writes to a locked file are retried, because Chromium can release a terminated worker's Web
 * Lock before its files. The next factory would otherwise throw, and every waiting call would
 * reject.
 */
export function guardFiles(signal: AbortSignal, untilAlone: () => Promise<unknown>): void {
  let retryUntil: number | undefined;
  const guard = async (write: () => Promise<unknown>): Promise<unknown> => {
    await untilAlone();
    retryUntil ??= performance.now() + RELEASE_MS;

    for (;;) {
      signal.throwIfAborted();
      const isLastAttempt = performance.now() >= retryUntil;
      try {
        return await write();
      } catch (error) {
        if (isLastAttempt || Object(error).name !== 'NoModificationAllowedError') throw error;
      }
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    }
  };

  closeFilesOnAbort(signal);
  for (const [className, methods] of Object.entries(WRITES)) {
    const prototype = Object(Object(globalThis)[className]?.prototype);
    for (const method of methods) {
      const write = prototype[method];
      prototype[method] &&= function (this: unknown, ...args: unknown[]) {
        return guard(() => write.apply(this, args));
      };
    }
  }
}

/**
 * Firefox keeps an exited worker's files locked while its page hangs, so they are closed
 * explicitly.
 */
function closeFilesOnAbort(signal: AbortSignal): void {
  type Handle = { close(): void };
  const handles = new Set<WeakRef<Handle>>();
  const collected = new FinalizationRegistry<WeakRef<Handle>>((ref) => handles.delete(ref));

  const prototype = Object(globalThis.FileSystemFileHandle?.prototype);
  const create = prototype.createSyncAccessHandle;
  prototype.createSyncAccessHandle &&= async function (this: unknown, ...args: unknown[]) {
    const handle: Handle = await create.apply(this, args);
    // The worker began to exit while the file was opening, so the cleanup has missed this handle.
    if (signal.aborted) handle.close();

    const ref = new WeakRef(handle);
    handles.add(ref);
    collected.register(handle, ref);
    return handle;
  };

  // The microtask lets the application's own abort listeners use their files one last time.
  signal.addEventListener('abort', () =>
    queueMicrotask(() => {
      for (const ref of handles) ref.deref()?.close();
    }),
  );
}

/** How long after this worker's first write a locked file may still belong to its predecessor. */
const RELEASE_MS = 2000;
const RETRY_MS = 20;

/** All of these return promises. */
const WRITES = {
  FileSystemHandle: ['remove', 'move'],
  FileSystemFileHandle: ['createSyncAccessHandle', 'createWritable', 'move'],
  FileSystemDirectoryHandle: ['removeEntry'],
  FileSystemWritableFileStream: ['close'],
  Cache: ['put', 'add', 'addAll', 'delete'],
  CacheStorage: ['delete'],
};
