import { roomIdOf } from '@doyen/signaling';
import type { Binding } from './binding.ts';

/** How the nodes of a cluster find and trust each other on the signaling server. */
export interface Room {
  readonly id: string;
  /** Protects a message before it is sent through the server. */
  seal(text: string): string;
  /** Reverses `seal()`. Returns `null` if authentication fails. */
  unseal(sealed: string): string | null;
  /** Creates the channel binding for a new link. Absent in open rooms. */
  bind?(self: string, other: string): Binding;
}

/**
 * A room that anyone who knows the cluster name can join. The server can read and modify signals.
 */
export function openRoom(cluster: string): Room {
  return { id: roomIdOf(cluster), seal: (text) => text, unseal: (text) => text };
}
