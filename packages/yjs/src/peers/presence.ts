import * as decoding from 'lib0/decoding';
import {
  type Awareness,
  applyAwarenessUpdate,
  encodeAwarenessUpdate,
  outdatedTimeout,
  removeAwarenessStates,
} from 'y-protocols/awareness';
import type { ProviderFault } from '../common/fault.ts';
import type { RoomMessage } from './message.ts';
import type { Participant, Room } from './room.ts';

export interface PresenceContext {
  readonly awareness: Awareness;
  readonly room: Room;
  /** Origin of changes that come from members. */
  readonly origin: object;
  /** Whether a change came from the server. */
  isFromServer(origin: unknown): boolean;
  /** Sends these members' states to the server, if this node is connected to it. */
  upload(clients: readonly number[]): void;
  /** Removes these clients' states from the server, if this node is connected to it. */
  forget(clients: readonly number[]): void;
  fault(fault: ProviderFault): void;
}

/**
 * Replicates awareness states (Y3).
 *
 * Each participant broadcasts its own state, and the leader relays states to and from the server. A state
 * is removed when its participant leaves. To restore a state that was removed by mistake, its owner
 * must renew it, because receivers ignore updates with an unchanged clock.
 */
export class Presence {
  readonly #context: PresenceContext;
  /** Client IDs of departed participants, kept in case the server missed their removal. */
  readonly #departed = new Set<number>();
  /** Set during `renew()`. */
  #renewal: { readonly memberId: string | undefined; readonly state: object | null } | null = null;

  constructor(context: PresenceContext) {
    this.#context = context;
  }

  open(): void {
    const { awareness } = this.#context;
    // A document's next provider has the same client ID, but a new awareness whose clock starts at 0.
    // Other members would ignore its cursor until that clock had passed the one that they remember.
    const meta = awareness.meta.get(awareness.clientID);
    if (meta) meta.clock = Math.max(meta.clock, lastClocks.get(awareness.doc) ?? 0);
    awareness.on('update', this.#onUpdate);
    this.renew();
  }

  /** Removes all remote states. The local state belongs to the application, so it stays. */
  close(): void {
    const { awareness, origin } = this.#context;
    awareness.off('update', this.#onUpdate);
    lastClocks.set(awareness.doc, awareness.meta.get(awareness.clientID)?.clock ?? 0);
    const others = [...awareness.getStates().keys()].filter((id) => id !== awareness.clientID);
    this.#guard(() => removeAwarenessStates(awareness, others, origin));
    // Drop their clocks too, so that the same states are accepted after reconnecting.
    for (const id of others) awareness.meta.delete(id);
    this.#departed.clear();
  }

  /**
   * Advances the local state's clock, so that receivers accept it as new, and sends it to one member or
   * all. If each member answered each newcomer with a broadcast, 30 arrivals would cost 27,000 messages.
   */
  renew(memberId?: string): void {
    const { awareness } = this.#context;
    const state = awareness.getLocalState();
    this.#renewal = { memberId, state };
    this.#guard(() => awareness.setLocalState(state));
    this.#renewal = null;
  }

  /** Makes the member that has this client ID renew its state. */
  requestRenewal(client: number): void {
    const { awareness, room } = this.#context;
    if (client === awareness.clientID) this.renew();
    for (const { id, clientId } of room.participants.values()) {
      if (clientId === client) room.send(id, { type: 'renew' });
    }
  }

  /** Renews every state after connecting to the server, and removes those whose departure it may have missed. */
  renewAll(): void {
    const { room, forget } = this.#context;
    room.broadcast({ type: 'renew' });
    forget([...this.#departed]);
    this.#departed.clear();
    this.renew();
    // A member that entered between two leaders was welcomed by neither.
    const message = this.#outsidePresences();
    if (message) room.broadcast(message);
  }

  /** Sends the local state to a new participant. The leader adds those of outside clients. */
  welcome({ id }: Participant): void {
    const { room } = this.#context;
    this.renew(id);
    const message = room.isLeader && this.#outsidePresences();
    if (message) room.send(id, message);
  }

  /** Whether the client is this node's or a participant's, and not an outside client. */
  isMember(client: number): boolean {
    const { awareness, room } = this.#context;
    if (client === awareness.clientID) return true;
    return [...room.participants.values()].some(({ clientId }) => clientId === client);
  }

  received(participant: Participant, message: RoomMessage): void {
    if (message.type === 'renew') this.renew(participant.id);
    if (message.type === 'presence' || message.type === 'presences') {
      this.#handleUpdate(participant, message);
    }
  }

  gone({ clientId }: Participant): void {
    const { awareness, origin, forget } = this.#context;
    if (clientId === null || this.isMember(clientId) || !awareness.meta.has(clientId)) return;
    if (this.#departed.size < MAX_DEPARTED) this.#departed.add(clientId);
    forget([clientId]);
    this.#guard(() => removeAwarenessStates(awareness, [clientId], origin));
  }

  /**
   * Keeps states from expiring, because y-protocols renews them with an interval that is throttled in a
   * hidden page (Y3c). A member without a timer worker ticks late too, but answers a request promptly.
   * Call every few seconds.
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
    origin: unknown,
  ): void => {
    const { awareness, room, isFromServer, upload } = this.#context;
    const changed = [...changes.added, ...changes.updated, ...changes.removed];
    if (changed.includes(awareness.clientID)) {
      const update = encodeAwarenessUpdate(awareness, [awareness.clientID]);
      // A listener can change the state during a renewal, and everyone needs that.
      const to = this.#renewal?.state === awareness.getLocalState() && this.#renewal.memberId;
      if (to) room.send(to, { type: 'presence', update });
      else room.broadcast({ type: 'presence', update });
    }
    const others = changed.filter((id) => id !== awareness.clientID);
    if (others.length > 0 && isFromServer(origin)) {
      room.broadcast({ type: 'presences', update: encodeAwarenessUpdate(awareness, others) });
    }
    upload(changed.filter((id) => this.isMember(id)));
  };

  #outsidePresences(): RoomMessage | undefined {
    const { awareness } = this.#context;
    const clients = [...awareness.getStates().keys()].filter((client) => !this.isMember(client));
    if (clients.length === 0) return undefined;
    return { type: 'presences', update: encodeAwarenessUpdate(awareness, clients) };
  }

  #ageMs(client: number): number {
    const lastUpdated = this.#context.awareness.meta.get(client)?.lastUpdated;
    return lastUpdated === undefined ? 0 : Date.now() - lastUpdated;
  }

  #handleUpdate(
    participant: Participant,
    { type, update }: RoomMessage & { readonly type: 'presence' | 'presences' },
  ): void {
    const { awareness, origin, fault } = this.#context;
    const { id } = participant;
    try {
      const clients = clientsOf(update);
      if (type === 'presence') this.#bindClient(participant, clients);
    } catch (cause) {
      const message = `Ignored a malformed awareness update from ${id}.`;
      return fault({ code: 'malformed', message, member: id, cause });
    }
    this.#guard(() => applyAwarenessUpdate(awareness, update, origin), { member: id });
  }

  /** Every change runs the application's listeners. One that throws would leave a connect or disconnect half done. */
  #guard(change: () => void, about: Pick<ProviderFault, 'member'> = {}): void {
    try {
      change();
    } catch (cause) {
      const message = 'An awareness listener threw. See the cause.';
      this.#context.fault({ code: 'apply-failed', message, cause, ...about });
    }
  }

  /** Ties the lifetime of a client's state to a participant. */
  #bindClient(participant: Participant, [client, ...more]: readonly number[]): void {
    if (client === undefined || more.length > 0)
      throw new Error('expected the state of exactly one client');
    if (participant.clientId !== null && participant.clientId !== client) this.gone(participant);
    participant.clientId = client;
    this.#departed.delete(client);
  }
}

/** Validates an awareness update and returns its client IDs. @throws Error if it is malformed. */
function clientsOf(update: Uint8Array): number[] {
  const decoder = decoding.createDecoder(update);
  const count = decoding.readVarUint(decoder);
  if (count > MAX_CLIENTS) throw new Error(`more than ${MAX_CLIENTS} clients`);
  const clients = Array.from({ length: count }, () => {
    const client = decoding.readVarUint(decoder);
    decoding.readVarUint(decoder);
    const state: unknown = JSON.parse(decoding.readVarString(decoder));
    if (typeof state !== 'object') throw new Error('a state must be an object or null');
    return client;
  });
  if (decoding.hasContent(decoder)) throw new Error('unexpected trailing bytes');
  return clients;
}

/** The clock of each document's local state when it last disconnected. */
const lastClocks = new WeakMap<Awareness['doc'], number>();

/** As in y-protocols, an owner renews its state halfway through its lifetime. */
const RENEW_MS = outdatedTimeout / 2;
/** Allows several checks before a state expires. */
export const TICK_MS = outdatedTimeout / 6;
/** Any sooner, and members would all request a renewal that is about to happen anyway. */
const OVERDUE_MS = RENEW_MS + TICK_MS;
/** The maximum number of clients in one update. */
const MAX_CLIENTS = 1_024;
/** Well above the number of participants expected to leave during one outage. */
const MAX_DEPARTED = 256;
