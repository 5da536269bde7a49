import type { Transport } from './transport.ts';

/** The instance of the node that each transport serves, or has served. */
const owners = new WeakMap<Transport, string>();

/**
 * Reserves a transport and its parts for one node, permanently (M28). A second node would take the
 * links from the first or find them closed, and then lead alone.
 *
 * `join()` calls this before anything touches the transport. It cannot look inside an application's
 * own wrapper, so Doyen's transports also call it when they start.
 *
 * @throws TypeError if another node has reserved any of them. Nothing is reserved then.
 */
export function claimTransport(transport: Transport, instance: string): void {
  const all = withParts(transport);
  if (all.some((part) => owners.has(part) && owners.get(part) !== instance)) {
    throw new TypeError(
      'join(): this transport, or one inside it, has already been used. Create a new one for each join().',
    );
  }

  for (const part of all) owners.set(part, instance);
}

/** Returns a transport and those that it wraps, at any depth. */
export function withParts(transport: Transport): Transport[] {
  return [transport, ...(transport.wrappedTransports ?? []).flatMap(withParts)];
}
