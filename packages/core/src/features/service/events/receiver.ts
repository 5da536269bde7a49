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
  /** When the leader said that `#position` is the end of its term, if it has. */
  #endedAt: number | undefined;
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

  /** Where the previous term ended, or `null` if this node cannot be sure. */
  get finalPosition(): Position | null {
    if (this.#endedAt === undefined) return null;
    // An end of a term that was read after a stall may be hours old. A tab that opened meanwhile
    // never heard from this one, so it could have led without sending it anything.
    const { resumedAt = -Infinity } = this.#context.engine;
    return resumedAt < this.#endedAt - CATCH_UP_MS ? this.#position : null;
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
    const isFinal = message.type === 'emitted' && message.isFinal;
    this.#endedAt = isFinal ? this.#context.engine.host.now() : undefined;
    this.#isNewcomer = false;
    if (hasGap) this.#listener.onGap();
    if (message.type === 'event') this.#deliver(message);
  }

  #isNext(message: EventMessage): boolean {
    const [epoch, count] = message.position;
    if (message.type === 'event') return this.#isAt([epoch, count - 1]);
    return this.#isAt(message.position) || (count === 0 && this.#isAt(message.previous));
  }

  #isAt(position: Position | null): boolean {
    return position?.[0] === this.#position[0] && position[1] === this.#position[1];
  }

  #deliver({ payload }: EventMessage & { type: 'event' }): void {
    let event: unknown;
    try {
      event = this.#context.payloads.unpack(payload, 'emit()', 'event');
    } catch (error) {
      this.#context.fault('invalid-value', (error as Error).message, error);
      return this.#listener.onGap();
    }
    this.#listener.onEvent(event);
  }
}

/** Longer than a page takes to read the messages that were queued during a stall. */
const CATCH_UP_MS = 3000;
