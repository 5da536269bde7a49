import { combine } from '../../packages/core/src/engines/mesh/combine.ts';
import { createNode } from '../../packages/core/src/engines/mesh/join.ts';
import type { MeshNode } from '../../packages/core/src/engines/mesh/mesh-node.ts';
import { resolveOptions } from '../../packages/core/src/engines/mesh/options.ts';
import { MemoryJournals } from '../../packages/core/src/store/memory-journal.ts';
import { Scheduler } from '../../packages/core/src/testing/simulator/scheduler.ts';
import { Settling } from '../../packages/core/src/testing/simulator/settling.ts';
import { seededRandom } from '../../packages/core/src/testing/simulator/sim-random.ts';
import { Network } from './network.ts';
import { Page, type Phone } from './page.ts';

export interface CrowdOptions {
  readonly seed?: number;
  /** Phones take from one to this many times as long as a desktop. @defaultValue 4 */
  readonly maxSlowness?: number;
  /** Puts every third phone behind a strict NAT. */
  readonly hasStrictNats?: boolean;
}

export interface Visitor<App> {
  readonly page: Page;
  readonly node: MeshNode;
  readonly app: App;
}

/**
 * Many phones in one cluster, in virtual time. Unlike in `simulate()`, opening a link and handling
 * a message take time, so traffic delays the answers that would end it.
 */
export class Crowd<App> {
  readonly network = new Network();
  readonly scheduler = new Scheduler();
  readonly random: () => number;
  readonly #options: CrowdOptions;
  readonly #start: (node: MeshNode) => App;
  readonly #visitors: Visitor<App>[] = [];
  #phoneCount = 0;
  #termCount = 0;

  constructor(options: CrowdOptions, start: (node: MeshNode) => App) {
    this.#options = options;
    this.#start = start;
    this.random = seededRandom(options.seed ?? 1, 0);
  }

  /** The visitors whose pages are running. */
  get awake(): Visitor<App>[] {
    return this.#visitors.filter(({ page }) => page.condition === 'running');
  }

  get leaders(): Visitor<App>[] {
    return this.awake.filter(({ node }) => node.leadership.current?.id === node.id);
  }

  /** Opens a page on a new phone, or on the one that is passed. */
  open(phone: Partial<Phone> = {}): Visitor<App> {
    const page = new Page({ ...this.#createPhone(), ...phone }, this.scheduler, this.random);
    const transport = combine(this.network.transportOf(page));
    const node = createNode(resolveOptions({ cluster: 'class', transport }), page);
    node.leadership.addEventListener('change', ({ leader }) => {
      if (leader?.id === node.id) this.#termCount += 1;
    });
    const visitor = { page, node, app: this.#start(node) };
    this.#visitors.push(visitor);
    return visitor;
  }

  /** Opens `count` pages at random moments within `overMs`. */
  arrive(count: number, overMs = 100): void {
    for (let index = 0; index < count; index++)
      this.after(overMs * this.random(), () => this.open());
  }

  after(ms: number, act: () => void): void {
    this.scheduler.schedule(this.scheduler.now + ms, act);
  }

  /**
   * Runs until `isDone()` and then for `restMs`. Returns the time until `isDone()`, and the
   * messages and terms of both parts.
   * @throws if that takes a minute or the network is flooded, which bounds the real time of a
   * collapse.
   */
  async run(isDone: () => boolean, restMs = 3000) {
    const { scheduler, network } = this;
    const startedAt = scheduler.now;
    network.messageCount = this.#termCount = 0;
    do {
      await this.#advance(50);
      if (scheduler.now > startedAt + 60_000) throw new Error('Not done after a minute.');
    } while (!isDone());
    const ms = scheduler.now - startedAt;
    await this.#advance(restMs);
    return { ms, messages: network.messageCount, terms: this.#termCount };
  }

  async #advance(ms: number): Promise<void> {
    const { scheduler, network } = this;
    const until = scheduler.now + ms;
    const settling = new Settling();
    try {
      await settling.settle();
      for (let task = scheduler.take(until); task; task = scheduler.take(until)) {
        task.run();
        await settling.settle();
        if (network.messageCount > 150 * Math.max(30, this.#visitors.length) ** 2)
          throw new Error(`Flooded by ${network.messageCount} messages.`);
      }
    } finally {
      settling.close();
    }
    scheduler.advanceTo(until);
  }

  #createPhone(): Phone {
    const { maxSlowness = 4, hasStrictNats = false } = this.#options;
    const index = this.#phoneCount++;
    return {
      name: `phone${index}`,
      slowness: 1 + (maxSlowness - 1) * this.random(),
      rttMs: 30 + 60 * this.random(),
      hasStrictNat: hasStrictNats && index % 3 === 1,
      journals: new MemoryJournals(),
    };
  }
}
