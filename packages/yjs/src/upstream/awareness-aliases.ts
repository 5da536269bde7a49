import * as decoding from 'lib0/decoding';
import * as encoding from 'lib0/encoding';
import type { Awareness } from 'y-protocols/awareness';

/** What a connection needs to know about the cluster's clients. */
export interface ClusterClients {
  /** Whether the client belongs to a member that has the room open. */
  isMember(client: number): boolean;
  /** Asks a member to renew its state, because the server has none. */
  requestRenewal(client: number): void;
  /** Whether no connection can have carried the members' states so far. */
  isFirstConnection(): boolean;
}

/**
 * Translates between client IDs and the IDs under which one connection's server stores awareness states (Y3d).
 *
 * When a connection closes, y-websocket and Hocuspocus servers remove only the states whose IDs they first saw on
 * it. After a failover or a reconnect that would be none, so a browser that went offline would leave its cursors
 * behind for 30 s. A client that the server may already know therefore gets an alias: a new ID that contains its own.
 */
export class AwarenessAliases {
  readonly #awareness: Awareness;
  readonly #cluster: ClusterClients;
  readonly #isFirstConnection: boolean;
  /**
   * For each client that has appeared on this connection, the IDs under which the server has its state
   * now. A hung leader's connection is still open, so there can be several. Like `awareness.meta`, this
   * keeps departed clients.
   */
  readonly #listed = new Map<number, Set<number>>();
  /** For each member whose state this connection carries, its ID on the server. */
  readonly #carried = new Map<number, number>();

  constructor(awareness: Awareness, cluster: ClusterClients) {
    this.#awareness = awareness;
    this.#cluster = cluster;
    this.#isFirstConnection = cluster.isFirstConnection();
  }

  /** Encodes members' states for the server. A member without one in `states` is removed. */
  toServer(clients: readonly number[], states: ReadonlyMap<number, unknown>): Uint8Array {
    return encodeEntries(clients.flatMap((client) => this.#entriesFor(client, states.get(client))));
  }

  /**
   * Restores the client IDs in an update from the server, and leaves out the removals of clients that are still there.
   *
   * @throws Error if the update is malformed.
   */
  fromServer(update: Uint8Array): Uint8Array {
    const entries = decodeEntries(update);
    for (const { id, json } of entries) {
      if (json === REMOVED) this.#listed.get(clientOf(id))?.delete(id);
      else this.#idsOf(clientOf(id)).add(id);
    }
    const restored = entries.map((entry) => ({ ...entry, id: clientOf(entry.id) }));
    return encodeEntries(
      restored.filter((entry) => entry.json !== REMOVED || this.#onRemoved(entry)),
    );
  }

  /** Whether the server has a state of this client. */
  isListed(client: number): boolean {
    return (this.#listed.get(client)?.size ?? 0) > 0;
  }

  /** Handles the removal of one of a client's IDs, and returns whether to apply it. */
  #onRemoved({ id: client, clock }: Entry): boolean {
    // A former leader's connection takes its IDs along when it closes, even if they have been replaced.
    if (this.isListed(client)) return false;
    if (!this.#cluster.isMember(client)) return true;
    // Its owner must see a later clock to renew past it. Otherwise everyone would ignore its updates.
    if (clock > this.#clockOf(client)) return true;
    // It keeps its ID. An update may be on its way, and would leave a second state behind.
    this.#cluster.requestRenewal(client);
    return false;
  }

  #entriesFor(client: number, state: unknown): Entry[] {
    const clock = this.#clockOf(client);
    const carriedId = this.#carried.get(client);
    const json = JSON.stringify(state ?? null);
    // Only a client's first update replaces its other IDs. Otherwise two leaders would keep removing each other's.
    if (json !== REMOVED && carriedId !== undefined) return [{ id: carriedId, clock, json }];

    const ids = this.#listed.get(client);
    const removals = [...(ids ?? [])].map((id) => ({ id, clock, json: REMOVED }));
    ids?.clear();
    // The server would not tie a removed ID to this connection again, so a client that returns needs another.
    this.#carried.delete(client);
    if (json === REMOVED) return removals;

    const id = this.#isFirstConnection && !ids ? client : aliasOf(client);
    this.#carried.set(client, id);
    this.#idsOf(client).add(id);
    // One update replaces the ID, so that other providers never show a cursor twice or not at all.
    return [{ id, clock, json }, ...removals.filter((removal) => removal.id !== id)];
  }

  #clockOf(client: number): number {
    return this.#awareness.meta.get(client)?.clock ?? 0;
  }

  #idsOf(client: number): Set<number> {
    const ids = this.#listed.get(client) ?? new Set();
    this.#listed.set(client, ids);
    return ids;
  }
}

/** One client's part of a y-protocols awareness update. */
interface Entry {
  readonly id: number;
  readonly clock: number;
  readonly json: string;
}

function encodeEntries(entries: readonly Entry[]): Uint8Array {
  return encoding.encode((encoder) => {
    encoding.writeVarUint(encoder, entries.length);
    for (const { id, clock, json } of entries) {
      encoding.writeVarUint(encoder, id);
      encoding.writeVarUint(encoder, clock);
      encoding.writeVarString(encoder, json);
    }
  });
}

function decodeEntries(update: Uint8Array): Entry[] {
  const decoder = decoding.createDecoder(update);
  const entries: Entry[] = [];
  for (let count = decoding.readVarUint(decoder); count > 0; count -= 1) {
    const id = decoding.readVarUint(decoder);
    const clock = decoding.readVarUint(decoder);
    entries.push({ id, clock, json: decoding.readVarString(decoder) });
  }
  return entries;
}

/** An alias has 53 bits: a 1, then 20 random bits, then the client ID. A custom ID that does not fit stays as it is. */
function aliasOf(client: number): number {
  if (client >= CLIENT_IDS) return client;
  return FIRST_ALIAS + Math.floor(Math.random() * 2 ** 20) * CLIENT_IDS + client;
}

function clientOf(id: number): number {
  return id < FIRST_ALIAS ? id : id % CLIENT_IDS;
}

/** Yjs generates 32-bit client IDs. */
const CLIENT_IDS = 2 ** 32;
const FIRST_ALIAS = 2 ** 52;
const REMOVED = 'null';
