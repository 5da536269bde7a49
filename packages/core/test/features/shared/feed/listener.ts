import type { Page } from './page.ts';
import { type Message, numbersOf } from './server.ts';
import type { World } from './world.ts';

/** One `listen()` call. It checks each delivery against the previous one, or its snapshot. */
export class Listener {
  /** The last event that it has, from a snapshot or a delivery. */
  latest = NaN;
  snapshots = 0;
  hasEnded = false;
  /** What `latest` was each time `onError` reported a 401. */
  stops: number[] = [];
  readonly page: Page;
  readonly stop: () => void;
  readonly #world: World;

  /** @param saved - The last event of a saved copy, which the listener restores first. */
  constructor(world: World, page: Page, saved: number | undefined) {
    this.#world = world;
    this.page = page;
    this.stop = page.feed.listen((message) => this.#onMessage(message), {
      onGap: ({ isExpired }) => this.#load(isExpired ? undefined : saved),
      onError: (error) => this.#onError(error),
      onEnd: () => this.#onEnd(),
    });
  }

  async #load(saved: number | undefined) {
    const { server, reached } = this.#world;
    this.#assert(!this.hasEnded, 'loaded a snapshot after onEnd');

    const { latest, cursor } = await server.snapshot(this.page.platform, saved);
    this.latest = latest;
    this.snapshots += 1;
    if (server.insideBatches.has(latest)) reached.add('a snapshot inside a batch');
    return cursor;
  }

  #onMessage(message: Message): void {
    this.#assert(!this.hasEnded, 'got an event after onEnd');
    for (const number of numbersOf(message)) {
      this.#assert(number === this.latest + 1, `got ${number} after ${this.latest}`);
      this.latest = number;
    }
    this.#world.onDelivery?.(this.page.id);
  }

  #onError({ message }: Error): void {
    this.#assert(!this.hasEnded, `got an error after onEnd: ${message}`);
    if (message.includes('unauthorized')) this.stops.push(this.latest);
  }

  #onEnd(): void {
    const { sent, settings } = this.#world.server;
    this.#assert(!this.hasEnded, 'got onEnd twice');
    this.#assert(settings.finish !== undefined, 'got onEnd for a stream that has not finished');
    this.#assert(this.latest === sent, `got onEnd after ${this.latest} of ${sent} events`);
    this.hasEnded = true;
  }

  /** An error that a callback throws would not reach the test. */
  #assert(isMet: boolean, problem: string): void {
    if (!isMet) this.#world.violation ??= `${this.page.id} ${problem} ${this.#world.sim.where()}`;
  }
}
