// How a member reaches feed-server.mjs.
import { socketUrl } from '../address.ts';

export interface Order {
  /** Consecutive. */
  readonly id: number;
  readonly item: string;
}

const RETRY_MS = 500;
const TIMEOUT_MS = 10_000;

/** The worker's name is a query string that tells the server whose socket this is. */
export const url = socketUrl(new URL(location.href), `feed/socket?${self.name}`);

/** Returns the orders after `id`, or none for 0. Retries until the server answers. */
export async function fetchAfter(id: number): Promise<Order[]> {
  while (true) {
    // The page already says that the server is unreachable.
    const orders = await fetch(`/feed/orders?after=${id}`, {
      signal: AbortSignal.timeout(TIMEOUT_MS),
    })
      .then((response) => (response.ok ? response.json() : null))
      .catch(() => null);
    if (orders) return orders;
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
}
