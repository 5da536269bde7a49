import type { DoyenNode } from '@doyen/core';
import type { ProviderFault } from '../common/fault.ts';

/** Supplies a provider's session with a node: the application's, or one of its own. */
export interface Membership {
  /** `null` while there is none. */
  readonly node: DoyenNode | null;
  /** Whether `connect()` was called last, even if there is no node yet. */
  readonly shouldConnect: boolean;
  /** Must not be called while `shouldConnect` is true. */
  connect(): void;
  /** Idempotent. */
  disconnect(): void;
  /** Disconnects, and releases the node permanently. */
  close(): void;
}

/** What a membership starts and stops. */
export interface Session {
  /** Makes this the session that speaks for `node` in the room. Call it before `connect()`. */
  activate(node: DoyenNode): void;
  /** Disconnects and stops using the node. `isLeaving` means that the node is about to leave. */
  deactivate(options?: { readonly isLeaving: boolean }): void;
  connect(): void;
  disconnect(): void;
  readonly isConnected: boolean;
}

export interface MembershipListener {
  /** The node, or its state, has changed. */
  changed(): void;
  /** The node has ended, and there will be no other. */
  ended(): void;
  fault(fault: ProviderFault): void;
}

export function hasEnded({ state }: DoyenNode): boolean {
  return state === 'left' || state === 'failed';
}
