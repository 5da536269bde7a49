import { expect, onTestFinished, vi } from 'vitest';
import { environment } from '../../../../src/features/shared/environment.ts';
import { seededRandom } from '../../../../src/testing/simulator/sim-random.ts';
import { type Simulation, simulate } from '../../../../src/testing/simulator/simulate.ts';
import type { Listener } from './listener.ts';
import { Page, type PageOptions } from './page.ts';
import { type Cursors, type Picker, Server } from './server.ts';

interface WorldOptions {
  readonly seed?: number;
  readonly tabs?: number;
  readonly hasWatchdog?: boolean;
}

/** A simulated browser whose tabs start with one listener each, and the server that they read. */
export class World {
  readonly sim: Simulation;
  readonly server: Server;
  readonly cursors: Cursors;
  readonly hasWatchdog: boolean;
  readonly pick: Picker;
  /** The special cases that have occurred. */
  readonly reached = new Set<string>();
  /** The first wrong callback that a listener got. */
  violation: string | undefined;
  onDelivery: ((id: string) => void) | undefined;
  readonly #pages = new Map<string, Page>();
  readonly #onlineListeners: { listener: () => void; signal: AbortSignal }[] = [];

  constructor(cursors: Cursors, { seed = 1, tabs = 3, hasWatchdog = false }: WorldOptions = {}) {
    const random = seededRandom(seed, 97);
    const browser = seed % 2 ? 'chromium' : 'webkit';
    this.cursors = cursors;
    this.hasWatchdog = hasWatchdog;
    this.pick = <T>(choices: readonly T[]) => choices[Math.floor(random() * choices.length)] as T;
    this.sim = simulate({ engine: 'tabs', seed, browser, nodes: tabs, candidate: false });
    this.server = new Server(cursors, this.pick, () => this.sim.now);

    this.#replaceGlobals();
    for (const id of this.sim.ids) this.#pages.set(id, new Page(this, id, {}));
  }

  get pages(): Page[] {
    return [...this.#pages.values()];
  }

  get listeners(): Listener[] {
    return this.pages.flatMap(({ listeners }) => listeners);
  }

  get leader(): Page | undefined {
    const { sim } = this;
    return this.pages.find(({ id }) => sim.awake.includes(id) && sim.node(id).leadership.isSelf);
  }

  get followers(): Page[] {
    return this.pages.filter((page) => page !== this.leader);
  }

  /** Every request that Doyen has made. */
  get requests() {
    return this.server.requests.filter(({ kind }) => kind !== 'control');
  }

  /** Doyen's connections in the tabs that are awake. */
  get connections() {
    return this.server.connections.filter(
      ({ kind, platform }) => kind !== 'control' && platform.condition === 'running',
    );
  }

  /** Loads a page in a new tab. */
  open(options: PageOptions = {}): Page {
    const { id } = this.sim.add(`n${this.sim.ids.length + 1}`);
    const page = new Page(this, id, options);
    this.#pages.set(id, page);
    return page;
  }

  close(page: Page, how: 'leave' | 'crash' = 'leave'): void {
    if (this.sim.running.includes(page.id)) this.sim[how](page.id);
    page.unload();
    this.#pages.delete(page.id);
  }

  reload(page: Page, options: PageOptions = {}): Page {
    this.close(page);
    return this.open({ ...options, isReload: true });
  }

  /** Resumes every tab that is paused or frozen. */
  wake(): void {
    const { sim } = this;
    for (const id of sim.running) if (!sim.awake.includes(id)) sim.resume(id);
  }

  /** Fires `online` in every tab. One that is paused gets it when it resumes. */
  online(): void {
    for (const { id, platform, control } of this.pages) {
      // The tabs share one global object, so only its signal shows whose listener it is.
      const { lifetime } = this.sim.node(id).engine;
      platform.arrive(() => {
        control?.onOnline();
        for (const { listener, signal } of this.#onlineListeners) {
          if (signal === lifetime.signal && !signal.aborted) listener();
        }
      });
    }
  }

  /** Lets time pass while the server posts events. */
  async traffic(ms: number, intervalMs = 25): Promise<void> {
    for (let elapsed = 0; elapsed < ms; elapsed += intervalMs) {
      this.server.post(this.pick([0, 1, 1, 3]));
      await this.sim.run(Math.min(intervalMs, ms - elapsed));
    }
  }

  /** Checks that no callback was wrong, and that each tab shows at least what its control does. */
  expectParity(): void {
    expect(this.violation).toBeUndefined();
    for (const { page, latest } of this.listeners) {
      const message = `${page.id} is behind its control ${this.sim.where()}`;
      expect(latest, message).toBeGreaterThanOrEqual(page.control?.latest ?? NaN);
    }
  }

  /** Checks that every tab catches up without any help, and then stays current on one connection. */
  async expectRecovery(): Promise<void> {
    const { sim, server } = this;
    await sim.run(30_000);
    // A new event can free a listener that is stuck, so the first comparison precedes it.
    this.expectParity();

    server.post();
    await sim.run(1000);
    this.expectParity();
    expect(new Set(this.listeners.map(({ latest }) => latest))).toEqual(new Set([server.sent]));
    expect(this.connections.map(({ kind }) => kind)).toEqual(['main']);
  }

  #replaceGlobals(): void {
    const spies = [
      vi.spyOn(environment, 'listen').mockReturnValue(),
      vi.spyOn(environment, 'isBrowser').mockReturnValue(true),
      vi.spyOn(console, 'warn').mockReturnValue(),
    ];
    vi.stubGlobal(
      'addEventListener',
      (type: string, listener: () => void, options: { signal: AbortSignal }) => {
        if (type === 'online') this.#onlineListeners.push({ listener, ...options });
      },
    );

    // A resource's idle timeout has to pass in virtual time too.
    vi.stubGlobal('setTimeout', (callback: () => void, ms: number) => {
      const timer = new AbortController();
      this.sim.sleep(ms, { signal: timer.signal }).then(callback, () => undefined);
      return timer;
    });
    vi.stubGlobal('clearTimeout', (timer?: AbortController) => timer?.abort());

    onTestFinished(async () => {
      for (const page of this.pages) page.unload();
      // The listeners' streams end in microtasks, which start idle timeouts.
      await new Promise(setImmediate);
      for (const spy of spies) spy.mockRestore();
      vi.unstubAllGlobals();
    });
  }
}
