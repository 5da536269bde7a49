import type { Backplane } from '../../src/cluster/backplane.ts';

interface Listener {
  readonly owner: string;
  readonly channel: string;
  readonly deliver: (text: string) => void;
}

interface Waiting {
  readonly listener: Listener;
  readonly text: string;
}

/** A broker with injectable faults. Nothing arrives until `deliver()` is called. */
export class FakeBroker {
  /** While set, published messages are lost. */
  isDown = false;
  /** How many times to deliver each upcoming unicast message. Later ones are delivered once. */
  copies: readonly number[] = [];
  /** Every published message, for replay. */
  readonly published: { readonly channel: string; readonly text: string }[] = [];
  /** Instances whose messages reach only themselves, as on a Redis replica. */
  readonly muted = new Set<string>();
  /** Instances that can publish, but receive nothing. */
  readonly deaf = new Set<string>();
  readonly #listeners = new Set<Listener>();
  readonly #paused = new Set<string>();
  #waiting: Waiting[] = [];

  backplane(owner: string, namespace = 'tests'): Backplane {
    return {
      namespace,
      publish: async (channel, text) => this.publish(channel, text, owner),
      subscribe: async (channels, deliver, signal) => {
        for (const channel of channels) {
          const listener = { owner, channel, deliver };
          this.#listeners.add(listener);
          signal.addEventListener('abort', () => this.#listeners.delete(listener));
        }
      },
    };
  }

  publish(channel: string, text: string, sender = ''): void {
    if (this.isDown) return;
    this.published.push({ channel, text });
    let copies = 1;
    if (!channel.endsWith('.all')) [copies = 1, ...this.copies] = this.copies;
    const hears = (owner: string) =>
      !this.deaf.has(owner) && (owner === sender || !this.muted.has(sender));
    for (const listener of this.#listeners)
      if (listener.channel === channel && hears(listener.owner))
        for (let i = 0; i < copies; i += 1) this.#waiting.push({ listener, text });
  }

  /** Delivers all messages and their responses, except to paused instances. */
  deliver(): void {
    for (let i = 0; i < 100_000; i += 1) {
      const index = this.#waiting.findIndex(({ listener }) => !this.isPaused(listener.owner));
      if (index < 0) return;
      const [next] = this.#waiting.splice(index, 1);
      if (next && this.#listeners.has(next.listener)) next.listener.deliver(next.text);
    }
    throw new Error('the instances talk without end');
  }

  pause(owner: string): void {
    this.#paused.add(owner);
  }

  /** Resumes an instance. The next `deliver()` flushes its backlog. */
  wake(owner: string): void {
    this.#paused.delete(owner);
  }

  isPaused(owner: string): boolean {
    return this.#paused.has(owner);
  }

  /** Silently drops an instance's subscriptions. */
  cut(owner: string): void {
    this.#paused.delete(owner);
    for (const listener of this.#listeners)
      if (listener.owner === owner) this.#listeners.delete(listener);
  }
}
