import type { SharedSecret } from './proof.ts';
import { RoomScope } from './room-scope.ts';

/** Restricts the `tabs()` links of a node to nodes with the same secret. Call it before making any link. */
export function declareSecret(secret: string, instance: string, signal: AbortSignal): void {
  // Any script of the origin can list lock names, so the tag must not reveal the secret.
  const tag = loadSecret(secret).then((shared) =>
    Array.from(shared.prove('tabs'), (byte) => byte.toString(16).padStart(2, '0')).join(''),
  );
  // The calling transport loads the same module, and reports a failure as `secret-unavailable`.
  RoomScope.of(instance, signal)
    .add(tag)
    .catch(() => undefined);
}

/** Loads the hash functions on demand, so that applications without a secret never download them. */
export async function loadSecret(secret: string): Promise<SharedSecret> {
  const proof = await import('./proof.ts');
  return new proof.SharedSecret(secret);
}
