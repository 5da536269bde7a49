import { SharedSecret } from './proof.ts';
import { RoomScope } from './room-scope.ts';

/**
 * Restricts the `broadcastChannel()` links of a node to nodes with the same secret. Call it before
 * making any link.
 *
 * @returns The secret, for the transport's own proofs.
 */
export function declareSecret(secret: string, instance: string, signal: AbortSignal): SharedSecret {
  const shared = new SharedSecret(secret);
  // Any script of the origin can list lock names, so the tag must not reveal the secret.
  const tag = Array.from(shared.prove('tabs'), (byte) => byte.toString(16).padStart(2, '0'));
  RoomScope.of(instance, signal).add(tag.join(''));
  return shared;
}
