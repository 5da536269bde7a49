import type { Context } from '../context.ts';
import type { EventMessage, Position } from '../protocol/messages.ts';

export interface Listener {
  onEvent(event: unknown): void;
  /** Events may be missing between the previous call of `onEvent` and the next. */
  onGap(): void;
}

/**
 * Follows the events of one leader after another (H14). Sessions deliver them once and in order, so
 * all that is left is to notice the ones that were never sent, or were lost with a leader (H15).
 */
export class EventReceiver {
  readonly #context: Context;
  readonly #listener: Listener;
  /**
   * The latest event that was received or reported as missed. The epoch is 0 before any leader is
   * heard.
   */
  #position: Position = [0, 0];
  #isNewcomer: boolean;
  #isFrozen = false;

  /** @param isNewcomer - Whether the listener expects no events from before this node joined. */
  constructor(context: Context, listener: Listener, isNewcomer: boolean) {
    this.#context = context;
    this.#listener = listener;
    this.#isNewcomer = isNewcomer;
  }

  /** Whether any leader's events have started since this node joined. */
  get hasStarted(): boolean {
    return this.#position[0] > 0;
  }

  /** Reports a freeze as a gap: a browser need not keep the messages to a frozen page. */
  review(): void {
    const wasFrozen = this.#isFrozen;
    this.#isFrozen = this.#context.sessions.local.member.status !== 'alive';
    if (wasFrozen && !this.#isFrozen) this.#listener.onGap();
  }

  onMessage(message: EventMessage): void {
    const [epoch] = message.position;
    // A replaced leader's events would come after its successor's, which may have repeated them.
    if (epoch < this.#position[0] || epoch > this.#context.engine.epoch) return;
    const hasGap = !this.#isNewcomer && !this.#isNext(message);
    this.#position = message.position;
    this.#isNewcomer = false;
    if (hasGap) this.#listener.onGap();
    if (message.type === 'event') this.#deliver(message);
  }

  #isNext({ type, position: [epoch, count] }: EventMessage): boolean {
    const countBefore = type === 'event' ? count - 1 : count;
    return epoch === this.#position[0] && countBefore === this.#position[1];
  }

  #deliver({ payload }: EventMessage & { type: 'event' }): void {
    let event: unknown;
    try {
      event = this.#context.payloads.unpack(payload, 'emit()', 'event');
    } catch (error) {
      this.#context.fault('invalid-value', (error as Error).message, error);
      this.#listener.onGap();
      return;
    }
    this.#listener.onEvent(event);
  }
}
