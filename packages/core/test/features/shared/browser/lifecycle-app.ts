import { withResolvers } from '../../../../src/base/promise.ts';
import {
  type CallContext,
  type SharedContext,
  type SharedSnapshot,
  shared,
  withLeader,
} from '../../../../src/features/shared/index.ts';

export interface Setup {
  readonly version?: number;
  readonly idleTimeoutMs?: number;
  readonly openTimeoutMs?: number;
  readonly hangTimeoutMs?: number;
  readonly openMs?: number;
  readonly isBroken?: boolean;
  /** Values that the factory publishes before it resolves. */
  readonly publishes?: readonly number[];
}

/** Defines a keyed counter whose methods say which tab ran them. */
function define(tab: string, { openMs, isBroken = false, publishes = [], ...options }: Setup) {
  const log: string[] = [];
  const gate = withResolvers<void>();
  const faults = { isBroken, fail: (_error: unknown): void => undefined };

  async function factory({ key, previous, publish, signal, fail }: SharedContext<number>) {
    log.push(`open ${key}`);
    signal.onabort = () => log.push(`close ${key}`);
    faults.fail = fail;
    if (faults.isBroken) throw new Error('disk full');
    if (openMs) await new Promise((resolve) => setTimeout(resolve, openMs));
    for (const value of publishes) publish(await value);
    let count = previous;
    const wait = async () => {
      log.push('wait');
      await gate.promise;
      return tab;
    };
    return {
      who: () => tab,
      add(amount: number) {
        count += amount;
        publish(count);
        return count;
      },
      wait,
      waitWithRetry: wait,
      async *read(after: number, call: CallContext) {
        yield { id: after + 1, tab };
        await new Promise((resolve) => call.signal.addEventListener('abort', resolve));
      },
    };
  }

  const counters = shared('counter', factory, {
    keyed: true,
    initial: 0,
    idempotent: ['waitWithRetry'],
    idleTimeoutMs: 0,
    ...options,
  });
  const { api, getSnapshot } = counters('ann');
  const snapshots: SharedSnapshot<number>[] = [];
  const items: string[] = [];
  const subscriptions: (() => void)[] = [];
  return {
    counters,
    api,
    log,
    faults,
    snapshots,
    items,
    openGate: () => gate.resolve(),
    view: () => ({ ...getSnapshot(), error: getSnapshot().error?.code }),
    subscribe: (key = 'ann') =>
      subscriptions.push(counters(key).subscribe((snapshot) => snapshots.push(snapshot))),
    unsubscribe: () => subscriptions.shift()?.(),
    async read(count: number) {
      for await (const item of api.read(0, { resume: ({ id }) => id })) {
        if (items.push(`${item.id} from ${item.tab}`) === count) return;
      }
    },
  };
}

const app = {
  shared,
  withLeader,
  define: (tab: string, setup: Setup) =>
    void Object.assign(globalThis, { counter: define(tab, setup) }),
  /** The result of a call, or the code of its error. */
  settle: (call: Promise<unknown>) => call.catch(({ code }) => code),
};

export type App = typeof app;
export type Counter = ReturnType<typeof define>;

Object.assign(globalThis, { app });
