/// <reference lib="es2024.collection" />
// Quotas for a room's sockets and memory. When a limit is reached, the room evicts a socket of the
// principal that uses the most, so that one client cannot lock the others out.
import { MAX_WHOLE_BYTES } from '@doyen/core/internal/network';
import type { Visitor } from './visitor.ts';

/**
 * Whether a visitor's address may start another call of `authorize`. A running call cannot be
 * canceled to free its place, so without this limit, one address could fill the room with slow
 * ones.
 */
export function canAuthorize({ principal }: Visitor, authorizing: readonly Visitor[]): boolean {
  return visitorsOf(principal, authorizing).length < MAX_CHECKS_PER_ADDRESS;
}

/**
 * Returns the socket to close if a newcomer puts its principal over the quota. Refusing the
 * newcomer instead would lock out a user whose earlier sockets have died unnoticed. The socket that
 * has been silent for the longest is the most likely to be dead.
 */
export function selectForQuotaEviction(
  newcomer: Visitor,
  admitted: readonly Visitor[],
): Visitor | undefined {
  const others = visitorsOf(newcomer.principal, admitted).filter((visitor) => visitor !== newcomer);
  const limit = newcomer.user === undefined ? MAX_SOCKETS_PER_ADDRESS : MAX_SOCKETS_PER_USER;
  return others.length < limit ? undefined : maxBy(others, ({ heardAt }) => -heardAt);
}

/** Returns the socket to close in a full room: the oldest of the principal that has the most. */
export function selectForCapacityEviction(visitors: readonly Visitor[]): Visitor | undefined {
  return heaviest(visitors, () => 1);
}

/**
 * Returns the socket to close if partly received messages take too much memory.
 *
 * Each message is weighted by its size times its age. By size alone, many small abandoned messages
 * would get one large upload evicted. By age alone, a flood would get a slow phone evicted.
 */
export function selectForMemoryEviction(visitors: readonly Visitor[]): Visitor | undefined {
  const total = sum(visitors, ({ unfinished }) => sum(unfinished.values(), ({ bytes }) => bytes));
  if (total <= MAX_UNFINISHED_BYTES) return undefined;
  // A Worker's clock stops while it computes. Add 1 ms, or every age and weight could be 0.
  const now = Date.now() + 1;
  return heaviest(visitors, ({ unfinished }) =>
    sum(unfinished.values(), ({ bytes, startedAt }) => bytes * (now - startedAt)),
  );
}

/**
 * Returns the heaviest socket or room of the heaviest principal. If only those were compared, a
 * client could avoid eviction by spreading its load over many of them.
 */
export function heaviest<Item extends { readonly principal: string }>(
  items: readonly Item[],
  weigh: (item: Item) => number,
): Item | undefined {
  const groups = [...Map.groupBy(items, ({ principal }) => principal).values()];
  return maxBy(maxBy(groups, (group) => sum(group, weigh)) ?? [], weigh);
}

function visitorsOf(principal: string, visitors: readonly Visitor[]): Visitor[] {
  return visitors.filter((visitor) => visitor.principal === principal);
}

/** The first item wins a tie. */
function maxBy<Item>(items: readonly Item[], weigh: (item: Item) => number): Item | undefined {
  const weights = items.map(weigh);
  return items[weights.indexOf(Math.max(...weights))];
}

export function sum<Item>(items: Iterable<Item>, weigh: (item: Item) => number): number {
  return [...items].reduce((total, item) => total + weigh(item), 0);
}

/** Each tab has its own socket. */
const MAX_SOCKETS_PER_USER = 32;
/** For visitors without a `user`. Several classes can share a school's address. */
const MAX_SOCKETS_PER_ADDRESS = 128;
const MAX_CHECKS_PER_ADDRESS = 64;
/**
 * Only a quarter of a Worker's 128 MB, because reassembling and relaying a message each copy it.
 */
const MAX_UNFINISHED_BYTES = 2 * MAX_WHOLE_BYTES;
