import { MAX_TIMER_MS } from '../../base/clock.ts';
import type { Browser, TabChannel } from '../../engines/tabs/browser.ts';
import { createTabsNode } from '../../engines/tabs/join.ts';
import type { JoinTabsOptions } from '../../engines/tabs/options.ts';
import type { DoyenNode } from '../../node/node.ts';
import { nextTask } from '../../platform/next-task.ts';
import { randomKey } from '../../platform/random-key.ts';
import { MemoryJournals } from '../../store/memory-journal.ts';
import { SimLockManager } from '../simulator/sim-lock-manager.ts';
import { SimPageLocks } from '../simulator/sim-page-locks.ts';

/** In-memory locks, channels and epochs. Unlike the simulator, it runs on the real event loop. */
export class FakeBrowser {
  readonly locks = new SimLockManager(() => undefined);
  readonly channels = new Map<TabChannel, { name: string; page: FakePage }>();
  readonly journals = new MemoryJournals();
  readonly #tasks: (() => void)[] = [];
  #epoch = 0;

  nextEpoch(above: number): number {
    this.#epoch = Math.max(this.#epoch, above) + 1;
    return this.#epoch;
  }

  /** Runs tasks in order. This needs no timer, so messages still arrive under fake timers. */
  enqueue(task: () => void): void {
    this.#tasks.push(task);
    nextTask(() => this.#tasks.shift()?.());
  }

  /** Waits until no messages are in transit. Bounded, because a stream may be endless. */
  async settle(): Promise<void> {
    for (let round = 0; round < MAX_SETTLE_ROUNDS; round += 1) {
      await new Promise<void>((resolve) => this.enqueue(resolve));
      if (this.#tasks.length === 0) return;
    }
  }
}

/** Runs the real tabs engine in a {@link FakeBrowser}. */
export class FakePage {
  readonly #browser: FakeBrowser;
  readonly #id = randomKey();
  readonly #timers = new Set<ReturnType<typeof setTimeout>>();
  readonly #onUnload: (() => void)[] = [];
  readonly #locks: Browser['locks'];
  #isGone = false;

  constructor(browser: FakeBrowser) {
    this.#browser = browser;
    this.#locks = this.#createLocks();
  }

  readonly join = async (options: JoinTabsOptions): Promise<DoyenNode> => {
    if (this.#isGone) throw new Error('fakeTabs(): this tab has closed. Open another one.');
    options.signal?.throwIfAborted();

    return createTabsNode(options, {
      locks: this.#locks,
      openChannel: (name) => this.#openChannel(name),
      count: async (above) => this.#browser.nextEpoch(above),
      journal: (key) => this.#browser.journals.open(key),
      now: () => performance.now(),
      wallNow: () => Date.now(),
      random: Math.random,
      uid: randomKey,
      timer: (callback, delayMs) => this.#setTimer(callback, delayMs),
      alarm: (callback, delayMs) => this.#setTimer(callback, delayMs),
      nextTask: (task) => this.#enqueue(task),
      watchPage: (listener) => this.#onUnload.push(() => listener('pagehide')),
    });
  };

  close(): void {
    for (const unload of this.#onUnload.splice(0)) unload();
    this.#isGone = true;
    for (const timer of this.#timers) clearTimeout(timer);
    this.#browser.enqueue(() => this.#browser.locks.ended(this.#id));
  }

  /** Other pages hear nothing, but signals still abort so that factories stop their timers. */
  crash(): void {
    this.#isGone = true;
    this.close();
  }

  #enqueue(task: () => void): void {
    this.#browser.enqueue(() => this.#isGone || task());
  }

  #setTimer(callback: () => void, delayMs: number): () => void {
    if (this.#isGone) return () => undefined;

    const cancel = (): void => {
      clearTimeout(timer);
      this.#timers.delete(timer);
    };
    const fire = (): void => {
      cancel();
      callback();
    };

    const timer = setTimeout(fire, Math.min(Math.max(delayMs, 0), MAX_TIMER_MS));
    this.#timers.add(timer);
    return cancel;
  }

  #createLocks(): Browser['locks'] {
    const send = (task: () => void): void => this.#enqueue(task);
    return new SimPageLocks({
      manager: this.#browser.locks,
      clientId: this.#id,
      toBrowser: send,
      toPage: { send },
      arrive: (task) => task(),
      afterwards: send,
      isWebKit: false,
    });
  }

  #openChannel(name: string): TabChannel {
    const { channels } = this.#browser;
    const channel: TabChannel = {
      onmessage: null,
      postMessage: (message) => {
        if (this.#isGone) return;
        for (const [other, owner] of channels) {
          if (other === channel || owner.name !== name) continue;
          const data = structuredClone(message);
          owner.page.#enqueue(() => channels.has(other) && other.onmessage?.({ data }));
        }
      },
      close: () => channels.delete(channel),
    };

    channels.set(channel, { name, page: this });
    return channel;
  }
}

const MAX_SETTLE_ROUNDS = 100;
