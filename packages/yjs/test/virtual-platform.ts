import { AsyncLocalStorage } from 'node:async_hooks';
import type { DoyenNode } from '@doyen/core';
import type { Simulation } from '@doyen/core/testing';

// Import this before any module that captures the platform clock, as lib0 does.

type VirtualClock = Pick<Simulation, 'ids' | 'now' | 'sleep'>;
type TabContext = { id: string; sim: VirtualClock | null };

const tab = new AsyncLocalStorage<TabContext>();
const { setTimeout, clearTimeout, setInterval, clearInterval } = globalThis;
const dateNow = Date.now;
const performanceNow = performance.now.bind(performance);

let current: VirtualClock | null = null;
Date.now = () => (current ? EPOCH + Math.floor(current.now) : dateNow());
performance.now = () => (current ? current.now : performanceNow());

/**
 * Switches timers to a simulation's virtual time. A tab's timers run on its node, so they are
 * throttled, paused and killed along with it.
 */
export function enter(sim: VirtualClock): void {
  current = sim;
  pending.clear();
  Object.assign(globalThis, {
    setTimeout: (callback: () => void, ms = 0, ...values: unknown[]) =>
      new Timer(sim, callback.bind(null, ...(values as [])), ms, false),
    setInterval: (callback: () => void, ms: number) => new Timer(sim, callback, ms, true),
    clearTimeout: clear,
    clearInterval: clear,
  });
}

export function exit(): void {
  current = null;
  Object.assign(globalThis, { setTimeout, clearTimeout, setInterval, clearInterval });
}

/** Counts a tab's pending timers. */
export function timerCount(id: string): number {
  return [...pending].filter((timer) => timer.tab === id).length;
}

/** Runs code in a tab's context. An empty ID means no tab. */
export function runAs<Result>(id: string, code: () => Result): Result {
  return tab.run({ id, sim: current }, code);
}

/** Puts the rest of the running code in a tab's context. */
export function continueAs(id: string): void {
  tab.enterWith({ id, sim: current });
}

/** Runs a node's callbacks in its tab's context. */
export function own(node: DoyenNode): void {
  ownAs(node.id, node);
}

/** Like `own()`, for a tab that has several nodes. */
export function ownAs(id: string, node: DoyenNode): void {
  const context = { id, sim: current };
  const { leadership } = node;
  for (const target of [node, leadership]) adopt(context, target);
  const onEvent = node.features.onEvent.bind(node.features);
  node.features.onEvent = (event) => tab.run(context, () => onEvent(event));
  const channel = node.channel.bind(node);
  const adopted = new Set<string>();
  node.channel = (name) => {
    const known = channel(name);
    if (!adopted.has(name)) adopt(context, known);
    adopted.add(name);
    return known;
  };
}

function adopt(context: TabContext, target: { dispatchEvent(event: Event): boolean }): void {
  const dispatch = target.dispatchEvent.bind(target);
  target.dispatchEvent = (event) => tab.run(context, () => dispatch(event));
}

const pending = new Set<Timer>();

class Timer {
  readonly tab = currentTab();
  readonly #stop = new AbortController();

  constructor(sim: VirtualClock, callback: () => void, ms: number, isRepeated: boolean) {
    if (this.tab === ENDED) return;

    // An outside client has no node. On an unknown one, its timer to reconnect would never fire.
    const node = sim.ids.find((id) => id === this.tab);
    pending.add(this);
    const { signal } = this.#stop;
    const ring = (): void => {
      sim.sleep(Math.max(0, ms), { signal, ...(node !== undefined && { node }) }).then(
        () => {
          if (signal.aborted) return;
          if (isRepeated) ring();
          else pending.delete(this);
          callback();
        },
        () => undefined,
      );
    };
    ring();
  }

  stop(): void {
    pending.delete(this);
    this.#stop.abort();
  }

  unref(): void {
    // Virtual timers never keep the process alive.
  }
}

function clear(timer: Timer | undefined): void {
  timer?.stop();
}

const EPOCH = Date.UTC(2026, 0, 1);

/** The tab whose code is running, or an empty ID. */
export function currentTab(): string {
  const { id = '', sim } = tab.getStore() ?? {};
  // Every test uses the same IDs. A tab of an earlier one, which is still reacting to its end,
  // would otherwise set timers, join and upload as a tab of this test.
  return id && sim && sim !== current ? ENDED : id;
}

const ENDED = 'ended';

const RealChannel = MessageChannel;

/**
 * After a pause, a deadline continues in a new task, and a real one could come virtual minutes
 * later. The simulator itself runs in no tab, and needs a real channel.
 */
export function ChannelOfTab() {
  if (!currentTab()) return new RealChannel();
  const port1 = { onmessage: () => undefined, close: () => undefined };
  const postMessage = () => globalThis.setTimeout(() => port1.onmessage?.());
  return { port1, port2: { postMessage } };
}
