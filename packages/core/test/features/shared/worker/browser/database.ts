import { eventStream } from '../../../../../src/features/service/index.ts';
import {
  type CallContext,
  expose,
  type SharedContext,
} from '../../../../../src/features/shared/index.ts';

interface SyncFile {
  close(): void;
  getSize(): number;
  write(bytes: Uint8Array, options: { at: number }): number;
}

/** Reports to the test's server, which blocks this thread for `ms` without using a core. */
function record(event: string, ms = 0): void {
  const request = new XMLHttpRequest();
  request.open('POST', `/record?event=${event}&ms=${ms}`, false);
  request.send();
}

function spin(): void {
  record('loop');
  for (;;);
}

/** Never returns, like `spin()`, but leaves the core to other tests. */
function loop(): void {
  record('loop');

  // Unlike the `SharedArrayBuffer` constructor, this needs no cross-origin isolation.
  const { buffer } = new WebAssembly.Memory({ initial: 1, maximum: 1, shared: true });
  for (;;) Atomics.wait(new Int32Array(buffer), 0, 0, 10);
}

/** Throws if another worker has the file open. WebKitGTK has no OPFS. */
async function openFile(name: string): Promise<SyncFile | undefined> {
  const directory = await navigator.storage?.getDirectory?.();
  return Object(await directory?.getFileHandle(name, { create: true })).createSyncAccessHandle?.();
}

/** Stands in for an ended worker whose file the browser releases later than its Web Lock. */
async function holdFile(name: string, ms: number): Promise<void> {
  const file = await openFile(name);
  setTimeout(() => file?.close(), ms);
}

async function cleanUp(): Promise<void> {
  await new Promise((resolve) => setTimeout(resolve, 10));
  record('cleaned');
}

function rowsOf(count: number): { id: number; name: string }[] {
  return Array.from({ length: count }, (_, id) => ({ id, name: `Row ${id}` }));
}

export default expose(async (context: SharedContext<number>) => {
  const { key, previous, publish, emit, fail, watchdog, onTopic } = context;
  if (key === 'silent' && previous === 0) {
    publish(1);
    watchdog(300);
  }
  emit('hello');
  onTopic(async ({ topic, emit, signal }) => {
    record(`join-${topic}`);
    signal.onabort = () => record(`leave-${topic}`);
    if (topic === 'secret') throw new Error('Forbidden');
    emit(`welcome to ${topic}`);
    await new Promise((resolve) => setTimeout(resolve, 100));
  });
  if (key === 'cleanup') return cleanUp as never;
  record('open');
  if (key === 'lingering') await holdFile(key, 200);
  const file = await openFile(key);
  let ticks = previous;
  let wake = (): void => undefined;
  return {
    echo: (input: unknown) => input,
    previous: () => previous,
    publish,
    fail: () => fail(new Error('disk full')),
    failWithResponse: () => fail({ status: 401, json: loop }, { retry: false }),
    /** Emits the numbers up to `count`, each padded to `length` characters, and publishes each. */
    flood({ count, length }: { count: number; length: number }) {
      for (let number = 1; number <= count; number += 1) {
        emit(`${number}`.padEnd(length));
        publish(number);
      }
    },
    emitFunction: () => emit({ callback: loop }),
    query: (ms: number) => record('query', ms),
    append() {
      file?.write(new Uint8Array(1), { at: file.getSize() });
      return file?.getSize() ?? 'no OPFS';
    },
    openAgain: () => openFile(key).then(() => 'opened'),
    loop: key === 'spinning' ? spin : loop,
    /** Unlike `loop`, this is not listed in `idempotent`. */
    spin,
    async loopLater() {
      await new Promise((resolve) => setTimeout(resolve, 10));
      publish(1);
      loop();
    },
    /** Loops in a task that runs between two messages from the page. */
    async loopAfterMessages(count: number) {
      let seen = 0;
      await new Promise((resolve) =>
        addEventListener('message', () => ++seen === count && resolve(0)),
      );
      await Object(globalThis).scheduler.postTask(loop, { priority: 'user-blocking' });
    },
    async loopOnWake() {
      await new Promise<void>((resolve) => (wake = resolve));
      loop();
    },
    /** Lets `loopOnWake()` resume before this call's turn has ended. */
    async wake() {
      wake();
      await new Promise(() => undefined);
    },
    async *loopInStream() {
      yield 1;
      loop();
    },
    async *count(to: number) {
      try {
        for (let item = 1; item <= to; item += 1) yield item;
        throw new RangeError('no more');
      } finally {
        record(`counted-${to}`);
      }
    },
    /** Emits in several tasks, as a socket does, and then something that cannot be cloned. */
    burst: (count: number) =>
      eventStream<unknown>((emit) => {
        let item = 0;
        const timer = setInterval(() => {
          if (item >= count) return emit(loop);
          for (const last = item + 5000; item < last;) emit(++item);
        });
        return () => {
          clearInterval(timer);
          record(`unsubscribed-${count}`);
        };
      }),
    wait(_: undefined, { signal }: CallContext) {
      signal.onabort = () => record('aborted');
      return new Promise<void>(() => undefined);
    },
    scopeId(_: undefined, { scope }: CallContext) {
      if (scope) scope.signal.onabort = () => record('released');
      return scope?.id ?? null;
    },
    throw() {
      throw Object.assign(new RangeError('too large'), { code: 'SQLITE_TOOBIG' });
    },
    uncloneable: () => ({ callback: loop }),
    /** Returns how many times it has been called, here or in earlier workers. */
    tick() {
      publish(++ticks);
      return ticks;
    },
    rows(count: number) {
      publish(count);
      return rowsOf(count);
    },
    uncloneableRows: () => [...rowsOf(5000), { callback: loop }],
    async *pages(sizes: number[]) {
      for (const size of sizes) yield rowsOf(size);
    },
    async *slowPages(size: number) {
      for (let count = size; ; count += 1) {
        yield rowsOf(count);
        await new Promise((resolve) => setTimeout(resolve, 1000));
      }
    },
    overflowAfter: (size: number) =>
      eventStream<unknown[]>((emit, fail) => {
        emit(rowsOf(size));
        fail(Object.assign(new Error('Fell behind'), { code: 'overflow' }));
        return () => undefined;
      }),
    livePages: (sizes: number[]) =>
      eventStream<unknown[]>((emit, _fail, end) => {
        for (const size of sizes) emit(rowsOf(size));
        end();
        return () => undefined;
      }),
  };
});
