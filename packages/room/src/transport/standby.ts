import type { TransportHandler } from '@doyen/core';
import { Alarm, GREETING_MS, MAX_REDIAL_MS } from '@doyen/core/internal';
import { attempt, CLOSE, refuse } from '@doyen/core/internal/network';
import type { Socket } from '@doyen/core/websocket';
import { encodeInquiry, type Inquiry, RUN, STAND_BY } from './room-protocol.ts';

/** `none` if the page has not called `lead()`, or may not lead. */
export type JobState = 'none' | 'waiting' | 'running';

interface StandbyOptions extends Pick<Inquiry, 'instance'> {
  readonly handler: Pick<TransportHandler, 'lifecycle'>;
  pass(): string | undefined;
  connect(): Socket;
  jobState(): JobState;
}

/**
 * One period in which a device that has been in the room cannot get back in, as in a login outage.
 * Every such page elects itself, so it keeps asking the server whether it may run its job (D53).
 *
 * It asks over sockets of its own, because the dialer's may be waiting for `token()` or
 * `authorize`.
 */
export class Standby {
  readonly #options: StandbyOptions;
  /** Waits for the next inquiry, or for the answer to one. Unset while the page does not ask. */
  #alarm: Alarm | undefined;
  #socket: Socket | undefined;
  /**
   * Set while the page stands by. It lapses unless the server repeats it, or a page that has gone
   * offline since would never run its job.
   */
  #order: Alarm | undefined;

  constructor(options: StandbyOptions) {
    this.#options = options;
  }

  /** A socket has reached the server. An ordinary renewal ends before the first inquiry. */
  onReached(): void {
    this.#alarm ??= new Alarm(() => this.#ask(), MAX_REDIAL_MS);
  }

  stop(): void {
    this.#order?.cancel();
    this.#stopAsking();
  }

  #stopAsking(): void {
    this.#alarm?.cancel();
    this.#alarm = undefined;

    const socket = this.#socket;
    this.#socket = undefined;
    if (socket) refuse(socket, CLOSE.done, '');
  }

  #ask(): void {
    const { instance, connect, jobState } = this.#options;
    const [pass, state] = [this.#options.pass(), jobState()];
    const isConnecting = pass && state !== 'none' && attempt(() => (this.#socket = connect()));
    const socket = this.#socket;
    if (!isConnecting || !socket) {
      this.#stopAsking();
      return;
    }

    this.#alarm = new Alarm(() => this.#stopAsking(), GREETING_MS);
    const inquiry = encodeInquiry({ pass, instance, isRunning: state === 'running' });
    socket.addEventListener('open', () => attempt(() => socket.send(inquiry)));
    for (const type of ['close', 'error'] as const) {
      socket.addEventListener(type, ({ reason }) => {
        if (this.#socket === socket) this.#onAnswer(reason);
      });
    }
  }

  #onAnswer(answer: string | undefined): void {
    this.#stopAsking();
    // Asking a server that is down would only add to the load with which it restarts.
    if (answer !== RUN && answer !== STAND_BY) return;

    this.onReached();
    if (answer === RUN) {
      this.#resume();
      return;
    }

    this.#order?.cancel();
    this.#order = new Alarm(() => this.#resume(), MAX_REDIAL_MS + GREETING_MS);
    this.#options.handler.lifecycle('denied');
  }

  #resume(): void {
    // An `admitted` that follows no `denied` from here could lift a denial by signaling.
    if (!this.#order) return;
    this.#order.cancel();
    this.#order = undefined;
    this.#options.handler.lifecycle('admitted');
  }
}
