/**
 * Makes this worker's writes to OPFS and Cache Storage wait for `untilAlone()`, and refuses them once
 * `signal` has aborted (H9a).
 */
export function guardFiles(signal: AbortSignal, untilAlone: () => Promise<unknown>): void {
  closeFilesOnAbort(signal);
  for (const [className, methods] of Object.entries(WRITES)) {
    const prototype = Object(Object(globalThis)[className]?.prototype);
    for (const method of methods) {
      const write = prototype[method];
      prototype[method] &&= async function (this: unknown, ...args: unknown[]) {
        await untilAlone();
        signal.throwIfAborted();
        return write.apply(this, args);
      };
    }
  }
}

/** Firefox keeps an exited worker's files locked while its page hangs, so they are closed explicitly. */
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

/** All of these return promises. */
const WRITES = {
  FileSystemHandle: ['remove', 'move'],
  FileSystemFileHandle: ['createSyncAccessHandle', 'createWritable', 'move'],
  FileSystemDirectoryHandle: ['removeEntry'],
  FileSystemWritableFileStream: ['close'],
  Cache: ['put', 'add', 'addAll', 'delete'],
  CacheStorage: ['delete'],
};
