import { SERVER_ID } from '../base/member.ts';
import { join } from '../engines/mesh/join.ts';
import { replicated } from '../features/replicated/replicated.ts';
import { durableObjectStore } from '../store/durable-object-store.ts';
import type { Socket } from '../transport/websocket/socket.ts';
import { websocket } from '../transport/websocket/websocket.ts';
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

/** Joins the room as an ordinary member, whose copy is in the object's storage. */
export async function joinAsMember(
  cluster: string,
  { storage }: ObjectContext,
  options: AnyOptions,
  listener: MemberListener,
): Promise<Member> {
  const { initial, authorize, origins, onError, ...definition } = options;
  const transport = websocket();
  const store = durableObjectStore(storage);
  // The visitor that woke the object is older. If it led, every departure would cause a failover.
  const node = await join({ cluster, id: SERVER_ID, startedAt: 1, transport, store });
  try {
    const state = replicated(node, 'room', initial, definition);
    node.addEventListener('memberjoin', listener.onMembersChange);
    node.addEventListener('memberleave', listener.onMembersChange);
    node.addEventListener('statechange', () => node.state === 'failed' && listener.onFailure());
    node.addEventListener('fault', ({ code, message, cause }) => {
      listener.onError(Object.assign(new Error(message, { cause }), { code }));
      // A member that cannot use its copy continues from `initial`, which visitors would take for the room.
      const isUnusable = code === 'storage-failed' || code === 'outdated-version';
      if (isUnusable && !state.isReady) listener.onFailure();
    });
    // No visitor may meet the node until that is known.
    await state.loaded();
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
