import { type FaultCode, join } from '@doyen/core';
import {
  type DurableObjectStorage,
  FaultWarnings,
  formatDuration,
  openPresence,
  SERVER_ID,
  TIMED_OUT,
  within,
  withResolvers,
} from '@doyen/core/internal';
import { replicated } from '@doyen/core/replicated';
import { durableObjectStore } from '@doyen/core/store';
import { type Socket, websocket } from '@doyen/core/websocket';
import type { AnyOptions, ObjectContext } from './types.ts';

/** The object's own node in the room. */
export interface Member {
  readonly isAlone: boolean;
  accept(socket: Socket): void;
  leave(): Promise<void>;
  /** Stops saving, and waits for the writes that are under way. */
  forget(): Promise<void>;
}

export interface MemberListener {
  onMembersChange(): void;
  /** The node is of no use to visitors, and must be replaced. */
  onFailure(): void;
  onError(error: unknown): void;
}

/**
 * Joins the room as its server. Resolves once the state has been read, migrated and saved again. If visitors
 * met a node that then failed, each reconnection would look like the end of the outage (D5).
 */
export async function joinAsMember(
  cluster: string,
  { storage }: ObjectContext,
  options: AnyOptions,
  listener: MemberListener,
): Promise<Member> {
  const { initial, authorize, trustMembers, origins, onError, ...definition } = options;
  const transport = websocket();
  const store = durableObjectStore(withDeadlines(storage));
  // The visitor that woke the object is older. If it led, every departure would cause a failover.
  const node = await join({ cluster, id: SERVER_ID, startedAt: 1, transport, store });
  try {
    const state = replicated(node, 'room', initial, definition);
    // The object has no value of its own, but passes on its visitors' (P5).
    openPresence(node, undefined, Promise.resolve(SERVER_ID));
    const failure = withResolvers<never>();
    node.addEventListener('memberjoin', listener.onMembersChange);
    node.addEventListener('memberleave', listener.onMembersChange);
    node.addEventListener('statechange', () => {
      if (node.state === 'failed') failure.reject(new Error("The room's node has failed."));
    });
    // A visitor can cause faults at any rate, for example with timers that fail.
    const warnings = new FaultWarnings();
    node.addEventListener('fault', ({ code, message, cause }) => {
      const error = Object.assign(new Error(message, { cause }), { code });
      if (FATAL_FAULTS.includes(code)) failure.reject(error);
      else if (warnings.admit(error, Date.now())) listener.onError(error);
    });
    await Promise.race([failure.promise, state.ready()]);
    failure.promise.catch((error) => {
      listener.onError(error);
      listener.onFailure();
    });
    return {
      get isAlone() {
        return node.members.length === 1;
      },
      accept: (socket) => transport.accept(socket),
      leave: () => node.leave(),
      forget: () => state.forget(),
    };
  } catch (error) {
    await node.leave();
    throw error;
  }
}

/** An object whose storage hung would keep answering heartbeats, so its visitors would wait forever. */
function withDeadlines(storage: DurableObjectStorage): DurableObjectStorage {
  const limit = async <T>(operation: Promise<T>): Promise<T> => {
    const result = await within(STORAGE_MS, operation);
    if (result !== TIMED_OUT) return result;
    throw new Error(`storage did not answer within ${formatDuration(STORAGE_MS)}`);
  };
  return {
    get: (key) => limit(storage.get(key)),
    put: (key, value) => limit(storage.put(key, value)),
    delete: (key) => limit(storage.delete(key)),
    transaction: (work) => limit(storage.transaction(work)),
    sync: () => limit(storage.sync()),
  };
}

/** After these, the object can confirm nothing. */
const FATAL_FAULTS: readonly FaultCode[] = [
  'storage-failed',
  'storage-corrupt',
  'outdated-version',
  'migration-failed',
];
const STORAGE_MS = 5000;
