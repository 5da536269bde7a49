import type { Clock } from '../../../base/clock.ts';
import { type Attempt, isReply, type Message } from '../protocol/messages.ts';
import { isParcel } from '../protocol/parcel.ts';
import { isTicket, type Payload } from '../protocol/payload.ts';
import type { Session } from '../protocol/session.ts';

/**
 * The parcels of one attempt that are waiting for their tickets. They are freed with the attempt.
 */
export class Parcels {
  readonly values = new Map<number, unknown>();
  lastId = 0;
  /**
   * Whether a missing parcel is worth another attempt, because the call can be retried and this
   * page has missed messages since it was sent. Otherwise, the parcel probably could not be
   * deserialized, and retrying would never end.
   */
  shouldRetry = false;
}

export interface InboxOwner {
  /** Returns `undefined` unless this node is waiting for the attempt. */
  parcelsOf(attempt: Attempt): Parcels | undefined;
  onMessage(session: Session, message: Message): void;
  /** Closes the session, which has its calls retried in a new one. */
  reset(session: Session): void;
}

/** A session's messages, starting with a reply whose parcel has not arrived. */
interface Hold {
  readonly messages: Message[];
  cancelTimer: (() => void) | undefined;
}

/**
 * Replaces the tickets in replies with their parcels (H12).
 *
 * The two take different routes, so either can arrive first. A reply that is early holds up the
 * rest of its session. Otherwise a small result would overtake a large one, and a `closed` status
 * would make the caller resend a call that has already run.
 */
export class ParcelInbox {
  readonly #clock: Clock;
  readonly #owner: InboxOwner;
  readonly #holds = new Map<Session, Hold>();
  #isOpen = false;

  constructor(clock: Clock, owner: InboxOwner) {
    this.#clock = clock;
    this.#owner = owner;
  }

  /**
   * Returns a listener for this node's parcel channel. Until then, no ticket is worth waiting for.
   */
  open(): (data: unknown) => void {
    this.#isOpen = true;
    return (data) => this.#onParcel(data);
  }

  onMessage(session: Session, message: Message): void {
    const hold = this.#holds.get(session);
    if (hold) {
      hold.messages.push(message);
    } else if (!this.#isAwaitingParcel(message)) {
      this.#deliver(session, message);
    } else {
      this.#holds.set(session, { messages: [message], cancelTimer: undefined });
      this.#watch(session, 0);
    }
  }

  /**
   * The leader is gone, and its parcels may have gone with it. Their calls count as interrupted.
   */
  onClose(session: Session): void {
    const hold = this.#holds.get(session);
    if (!hold) return;
    this.#holds.delete(session);
    hold.cancelTimer?.();

    // Delivering a stream's later items, or its end, would hide the gap from a reader that resumes.
    const interrupted = new Set<number>();
    for (const message of hold.messages) {
      if (!isReply(message)) {
        this.#deliver(session, message);
      } else if (interrupted.has(message.callId) || this.#isAwaitingParcel(message)) {
        const { callId, epoch, activation } = message;
        interrupted.add(callId);
        this.#deliver(session, { type: 'interrupted', callId, epoch, activation });
      } else {
        this.#deliver(session, message);
      }
    }
  }

  #onParcel(parcel: unknown): void {
    if (!isParcel(parcel)) return;
    const parcels = this.#owner.parcelsOf(parcel);
    if (parcels && parcel.parcelId > parcels.lastId) {
      parcels.lastId = parcel.parcelId;
      parcels.values.set(parcel.parcelId, parcel.value);
    }
    // Even an unwanted parcel can end a wait, because its call was canceled after the ticket came.
    for (const session of this.#holds.keys()) this.#drain(session, false);
  }

  #drain(session: Session, isOverdue: boolean): void {
    const hold = this.#holds.get(session);
    const [first] = hold?.messages ?? [];
    if (!hold || !first || (!isOverdue && this.#isAwaitingParcel(first))) return;
    this.#holds.delete(session);
    hold.cancelTimer?.();
    this.#deliver(session, first);
    for (const message of hold.messages.slice(1)) this.onMessage(session, message);
  }

  /** Counts intervals, so that a pause of this page is not taken for a lost parcel. */
  #watch(session: Session, waitedMs: number): void {
    const hold = this.#holds.get(session) as Hold;
    hold.cancelTimer = this.#clock.timer(() => {
      const totalMs = waitedMs + CHECK_MS;
      this.#watch(session, totalMs);

      // A retry in the same session could not be told from the attempt that is still running.
      const [first] = hold.messages;
      const shouldRetry = first && isReply(first) && this.#owner.parcelsOf(first)?.shouldRetry;
      if (shouldRetry && totalMs >= RETRY_AFTER_MS) this.#owner.reset(session);
      else this.#drain(session, totalMs >= MAX_PARCEL_WAIT_MS);
    }, CHECK_MS);
  }

  #isAwaitingParcel(message: Message): boolean {
    if (!this.#isOpen || (message.type !== 'result' && message.type !== 'items')) return false;
    const payloads = message.type === 'items' ? message.payload : [message.payload];
    const tickets = payloads?.filter(isTicket) ?? [];
    const parcels = tickets.length > 0 && this.#owner.parcelsOf(message);
    if (!parcels) return false;

    // A worker's parcels arrive in order, so one that was skipped is lost. Delivering its ticket
    // would fail the call, so it stays held if the call is to be retried instead (H12a).
    return tickets.some(({ parcelId }) =>
      parcels.shouldRetry ? !parcels.values.has(parcelId) : parcelId > parcels.lastId,
    );
  }

  #deliver(session: Session, message: Message): void {
    if (message.type === 'result' && isTicket(message.payload)) {
      this.#owner.onMessage(session, {
        ...message,
        payload: this.#redeem(message, message.payload),
      });
    } else if (message.type === 'items' && message.payload?.some(isTicket)) {
      const payload = message.payload.map((item) => this.#redeem(message, item));
      this.#owner.onMessage(session, { ...message, payload });
    } else {
      this.#owner.onMessage(session, message);
    }
  }

  /** A ticket without a parcel stays in place, and fails its call when it is unpacked. */
  #redeem(attempt: Attempt, payload: Payload): Payload {
    if (!isTicket(payload)) return payload;
    const values = this.#owner.parcelsOf(attempt)?.values;
    if (!values?.has(payload.parcelId)) return payload;
    const value = values.get(payload.parcelId);
    values.delete(payload.parcelId);
    return [value];
  }
}

const CHECK_MS = 250;
const RETRY_AFTER_MS = 1000;
const MAX_PARCEL_WAIT_MS = 5000;
