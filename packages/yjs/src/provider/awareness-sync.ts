import * as decoding from 'lib0/decoding';
import {
  type Awareness,
  applyAwarenessUpdate,
  encodeAwarenessUpdate,
  outdatedTimeout,
  removeAwarenessStates,
} from 'y-protocols/awareness';
import { collectErrors } from '../base/guard-listeners.ts';
import type { ProviderFault } from './fault.ts';
import type { RoomMessage } from './message.ts';
import type { Participant, Room } from './room.ts';

export interface AwarenessSyncContext {
  readonly awareness: Awareness;
  readonly room: Room;
  /** Origin of changes that come from members. */
  readonly origin: object;
  fault(fault: ProviderFault): void;
}

/**
 * Replicates awareness states (Y3).
 *
 * Each participant broadcasts its own state, which is removed when it leaves. To restore a state
 * that was removed by mistake, its owner must renew it, because receivers ignore updates with an
 * unchanged clock.
 */
export class AwarenessSync {
  readonly #context: AwarenessSyncContext;
  /** Set during `renew()`. */
  #renewal: { readonly memberId: string | undefined; readonly state: object | null } | null = null;

  constructor(context: AwarenessSyncContext) {
    this.#context = context;
  }

  open(): void {
    const { awareness } = this.#context;
    // A document's next provider has the same client ID, but a new awareness whose clock starts at
    // 0. Other members would ignore its cursor until that clock had passed the one that they
    // remember.
    const meta = awareness.meta.get(awareness.clientID);
    if (meta) meta.clock = Math.max(meta.clock, lastClocks.get(awareness.doc) ?? 0);
    awareness.on('update', this.#onUpdate);
    this.renew();
  }

  /**
   * Removes these participants' states. The others belong to the application or another provider,
   * so they stay.
   */
  close(participants: readonly Participant[]): void {
    const { awareness, origin } = this.#context;
    awareness.off('update', this.#onUpdate);
    lastClocks.set(awareness.doc, awareness.meta.get(awareness.clientID)?.clock ?? 0);
    const others = participants
      .flatMap(({ clientId }) => clientId ?? [])
      .filter((id) => id !== awareness.clientID);
    this.#guard(() => removeAwarenessStates(awareness, others, origin));
    // Drop their clocks too, so that the same states are accepted after reconnecting.
    for (const id of others) awareness.meta.delete(id);
  }

  /**
   * Advances the local state's clock, so that receivers accept it as new, and sends it to one
   * member or all. If each member answered each newcomer with a broadcast, 30 arrivals would cost
   * 27,000 messages.
   */
  renew(memberId?: string): void {
    const { awareness } = this.#context;
    const state = awareness.getLocalState();
    this.#renewal = { memberId, state };
    this.#guard(() => awareness.setLocalState(state));
    this.#renewal = null;
  }

  received(participant: Participant, message: RoomMessage): void {
    if (message.type === 'renew') this.renew(participant.id);
    if (message.type === 'presence') this.#handleUpdate(participant, message.update);
  }

  gone({ clientId }: Participant): void {
    this.#remove(clientId);
  }

  /**
   * Keeps states from expiring, because y-protocols renews them with an interval that is throttled
   * in a hidden page (Y3c). A member without a timer worker ticks late too, but answers a request
   * promptly. Call every few seconds.
   */
  tick(): void {
    const { awareness, room } = this.#context;
    for (const { id, clientId } of room.participants.values()) {
      if (clientId !== null && this.#ageMs(clientId) > OVERDUE_MS) room.send(id, { type: 'renew' });
    }
    if (awareness.getLocalState() && this.#ageMs(awareness.clientID) >= RENEW_MS) this.renew();
  }

  readonly #onUpdate = (
    changes: Readonly<Record<'added' | 'updated' | 'removed', readonly number[]>>,
  ): void => {
    const { awareness, room } = this.#context;
    const changed = [...changes.added, ...changes.updated, ...changes.removed];
    if (!changed.includes(awareness.clientID)) return;

    const update = encodeAwarenessUpdate(awareness, [awareness.clientID]);
    // A renewal can be meant for one member. But if a listener has changed the state during the
    // renewal, the update must be broadcast, or the other members would miss that change.
    const renewal = this.#renewal;
    const to = renewal?.state === awareness.getLocalState() ? renewal.memberId : undefined;
    if (to) room.send(to, { type: 'presence', update });
    else room.broadcast({ type: 'presence', update });
  };

  /** Whether the client is this node's or a participant's. */
  #isInUse(client: number): boolean {
    const { awareness, room } = this.#context;
    if (client === awareness.clientID) return true;
    return [...room.participants.values()].some(({ clientId }) => clientId === client);
  }

  #ageMs(client: number): number {
    const lastUpdated = this.#context.awareness.meta.get(client)?.lastUpdated;
    return lastUpdated === undefined ? 0 : Date.now() - lastUpdated;
  }

  #handleUpdate(participant: Participant, update: Uint8Array): void {
    const { awareness, origin, fault } = this.#context;
    const { id } = participant;
    try {
      this.#bindClient(participant, clientOf(update));
    } catch (cause) {
      const message = `Ignored a malformed awareness update from ${id}.`;
      fault({ code: 'malformed', message, member: id, cause });
      return;
    }
    this.#guard(() => applyAwarenessUpdate(awareness, update, origin), { member: id });
  }

  /** Makes a change, and reports what the application's listeners throw as faults. */
  #guard(change: () => void, about: Pick<ProviderFault, 'member'> = {}): void {
    for (const cause of collectErrors(change)) {
      const message = 'An awareness listener threw. See the cause.';
      this.#context.fault({ code: 'apply-failed', message, cause, ...about });
    }
  }

  /** Ties the lifetime of a client's state to a participant. */
  #bindClient(participant: Participant, client: number): void {
    const previous = participant.clientId;
    participant.clientId = client;
    // This must follow the assignment, or `#remove()` would find the previous ID still in use.
    if (previous !== client) this.#remove(previous);
  }

  #remove(client: number | null): void {
    const { awareness, origin } = this.#context;
    if (client === null || this.#isInUse(client)) return;
    this.#guard(() => removeAwarenessStates(awareness, [client], origin));
  }
}

/**
 * Validates an awareness update and returns its only client ID.
 * @throws Error if it is malformed.
 */
function clientOf(update: Uint8Array): number {
  const decoder = decoding.createDecoder(update);
  if (decoding.readVarUint(decoder) !== 1) {
    throw new Error('expected the state of exactly one client');
  }
  const client = decoding.readVarUint(decoder);
  decoding.readVarUint(decoder);
  const state: unknown = JSON.parse(decoding.readVarString(decoder));
  if (typeof state !== 'object') throw new Error('a state must be an object or null');
  if (decoding.hasContent(decoder)) throw new Error('unexpected trailing bytes');
  return client;
}

/** The clock of each document's local state when it last disconnected. */
const lastClocks = new WeakMap<Awareness['doc'], number>();

/** As in y-protocols, an owner renews its state halfway through its lifetime. */
const RENEW_MS = outdatedTimeout / 2;
/** Allows several checks before a state expires. */
export const TICK_MS = outdatedTimeout / 6;
/**
 * The age at which a state's owner is asked to renew it. If this were lower, every member would
 * request a renewal that is about to happen anyway.
 */
const OVERDUE_MS = RENEW_MS + TICK_MS;
