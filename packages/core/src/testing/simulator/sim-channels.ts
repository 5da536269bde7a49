import type { TabChannel } from '../../engines/tabs/browser.ts';
import { SimPipe, type SimPipeTiming } from './sim-pipe.ts';

/** The part of a page that channels use. */
export interface ChannelPage {
  readonly isStopped: boolean;
  /** Runs a task in the page, immediately or when the page resumes. */
  arriveMessage(callback: () => void): void;
}

/** The BroadcastChannels of one simulated browser. */
export class SimChannels<Page extends ChannelPage> {
  readonly #timing: SimPipeTiming;
  readonly #delivered: (to: Page, from: Page, data: unknown) => void;
  readonly #open = new Set<SimChannel<Page>>();
  /** Messages between two pages are ordered, even across channels. */
  readonly #pipes = new WeakMap<Page, WeakMap<Page, SimPipe>>();

  constructor(timing: SimPipeTiming, delivered: (to: Page, from: Page, data: unknown) => void) {
    this.#timing = timing;
    this.#delivered = delivered;
  }

  open(name: string, page: Page): TabChannel {
    const channel = new SimChannel(name, page, this);
    this.#open.add(channel);
    return channel;
  }

  close(channel: SimChannel<Page>): void {
    this.#open.delete(channel);
  }

  /** Closes the channels of a page that has ended. Messages that it sent before still arrive. */
  ended(page: Page): void {
    for (const channel of this.#open) if (channel.page === page) this.#open.delete(channel);
  }

  /** @throws when the value cannot be copied. */
  post(from: SimChannel<Page>, message: unknown): void {
    // Clone immediately, since the sender may mutate the message afterward.
    const copy = structuredClone(message);
    if (from.page.isStopped) return;
    for (const to of this.#open) {
      if (to === from || to.name !== from.name) continue;
      const data = structuredClone(copy);
      this.#pipe(from.page, to.page).send(() => {
        to.page.arriveMessage(() => this.#deliver(to, from, data));
      });
    }
  }

  #deliver(to: SimChannel<Page>, from: SimChannel<Page>, data: unknown): void {
    if (!this.#open.has(to)) return;
    this.#delivered(to.page, from.page, data);
    to.onmessage?.(new MessageEvent('message', { data }));
  }

  #pipe(from: Page, to: Page): SimPipe {
    const pipes = this.#pipes.get(from) ?? new WeakMap<Page, SimPipe>();
    this.#pipes.set(from, pipes);
    const pipe = pipes.get(to) ?? new SimPipe(this.#timing);
    pipes.set(to, pipe);
    return pipe;
  }
}

class SimChannel<Page extends ChannelPage> implements TabChannel {
  onmessage: TabChannel['onmessage'] = null;
  readonly name: string;
  readonly page: Page;
  readonly #channels: SimChannels<Page>;
  #isClosed = false;

  constructor(name: string, page: Page, channels: SimChannels<Page>) {
    this.name = name;
    this.page = page;
    this.#channels = channels;
  }

  postMessage(message: unknown): void {
    if (this.#isClosed) throw new DOMException('The channel is closed.', 'InvalidStateError');
    this.#channels.post(this, message);
  }

  close(): void {
    this.#isClosed = true;
    this.#channels.close(this);
  }
}
