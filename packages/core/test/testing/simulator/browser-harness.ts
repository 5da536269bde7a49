import { withResolvers } from '../../../src/base/promise.ts';
import { Scheduler } from '../../../src/testing/simulator/scheduler.ts';
import { Settling } from '../../../src/testing/simulator/settling.ts';
import {
  SimBrowser,
  type SimBrowserParts,
  type SimPage,
} from '../../../src/testing/simulator/sim-browser.ts';
import { SimClock } from '../../../src/testing/simulator/sim-clock.ts';
import { seededRandom } from '../../../src/testing/simulator/sim-random.ts';

/** A simulated browser without nodes, which logs its pages' lock events. */
export class BrowserHarness {
  readonly scheduler: Scheduler;
  readonly browser: SimBrowser;
  readonly log: string[] = [];
  #pageCount = 0;

  constructor(options: Partial<SimBrowserParts> & { readonly seed?: number } = {}) {
    const { seed = 1, ...parts } = options;
    this.scheduler = parts.scheduler ?? new Scheduler();
    const random = seededRandom(seed, 1);
    this.browser = new SimBrowser({
      scheduler: this.scheduler,
      random,
      latencyMs: [1, 1],
      watcher: { trace: () => undefined, delivered: () => undefined },
      ...parts,
    });
  }

  page(id: string): SimPage {
    const startAt = this.scheduler.now;
    const clock = new SimClock(this.scheduler, startAt, 0);
    const random = seededRandom(++this.#pageCount, 2);
    const ran = () => undefined;
    return this.browser.page(id, { scheduler: this.scheduler, clock, random, startAt, ran });
  }

  /** Requests a lock and logs the outcome. Returns a function that releases it. */
  hold(page: SimPage, name: string, options: LockOptions = {}): () => void {
    const { promise: released, resolve: release } = withResolvers<void>();
    const held = (lock: Lock | null) => {
      this.log.push(`${page.id} ${lock === null ? 'does not get' : 'holds'} ${name}`);
      return lock === null ? undefined : released;
    };
    page.locks.request(name, options, held).then(
      () => this.log.push(`${page.id} is done with ${name}`),
      (error: Error) => this.log.push(`${page.id} loses ${name}: ${error.name}`),
    );
    return release;
  }

  /** Returns the log and clears it. */
  takeLog(): string[] {
    return this.log.splice(0);
  }

  /** Advances virtual time, draining microtasks after each task. */
  async run(ms: number): Promise<void> {
    const until = this.scheduler.now + ms;
    const settling = new Settling();
    await settling.settle();
    for (let task = this.scheduler.take(until); task !== null; task = this.scheduler.take(until)) {
      task.run();
      await settling.settle();
    }
    this.scheduler.advanceTo(until);
    settling.close();
  }
}
