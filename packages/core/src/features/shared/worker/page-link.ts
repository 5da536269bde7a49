import { Backlog, cloneValue, costOf } from '../../service/delegate.ts';
import type { Envelope, WorkerMessage } from './messages.ts';

/**
 * Posts a worker's messages to its page. The browser queues them without limit while the page is
 * blocked, so once the backlog is full, events are dropped and only the latest value is kept (H15).
 */
export class PageLink {
  readonly #backlog = new Backlog(() => this.#catchUp());
  /**
   * What has been posted since the page was last asked to confirm. It enters the backlog as one
   * item.
   */
  #unflushedCost = 0;
  #hasDropped = false;
  #latest: { readonly value: unknown } | undefined;

  readonly publish = (value: unknown): void => {
    if (!this.#backlog.isFull) {
      this.#write('publish', value);
      return;
    }
    this.#latest = { value: copyOf('publish', value) };
  };

  readonly emit = (event: unknown): void => {
    if (!this.#backlog.isFull) {
      this.#write('emit', event);
      return;
    }
    copyOf('emit', event);
    this.#hasDropped = true;
  };

  /** A reply must not overtake the value that its method has published (L16). */
  post(message: WorkerMessage): void {
    this.#catchUp();
    send(message);
  }

  onFlushed(cost: number): void {
    this.#backlog.remove(cost);
  }

  #catchUp(): void {
    const latest = this.#latest;
    if (this.#hasDropped) send({ type: 'gap' });
    this.#hasDropped = false;
    this.#latest = undefined;
    if (latest) this.#write('publish', latest.value);
  }

  #write(type: 'publish' | 'emit', value: unknown): void {
    try {
      send({ type, value });
    } catch (error) {
      // This fails too, with an error that names the offending property.
      copyOf(type, value);
      throw error;
    }

    this.#unflushedCost += costOf([value]);
    if (this.#unflushedCost < FLUSH_COST) return;
    this.#backlog.add(this.#unflushedCost);
    send({ type: 'flush', cost: this.#unflushedCost });
    this.#unflushedCost = 0;
  }
}

function copyOf(type: 'publish' | 'emit', value: unknown): unknown {
  return cloneValue(value, `${type}()`, type === 'emit' ? 'event' : 'value');
}

function send(message: WorkerMessage): void {
  postMessage({ doyen: message } satisfies Envelope<WorkerMessage>);
}

const FLUSH_COST = 1024 * 1024;
