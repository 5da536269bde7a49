// Divides a room's sockets and memory, so that the client who takes too much is the one who loses it.
import { MAX_WHOLE_BYTES } from '@doyen/core/internal';
import type { Visitor } from './visitor.ts';

/** A running check cannot be canceled to make room, so one address could fill the room with slow ones. */
export function canAuthorize({ principal }: Visitor, authorizing: readonly Visitor[]): boolean {
  return visitorsOf(principal, authorizing).length < MAX_CHECKS_PER_ADDRESS;
}

/**
 * Returns the socket that a newcomer replaces, if its principal now has too many. Refusing the newcomer instead
 * would lock out a user whose earlier sockets have died unnoticed, which are the ones silent for longest.
 */
export function selectForQuotaEviction(
  newcomer: Visitor,
  admitted: readonly Visitor[],
): Visitor | undefined {
  const others = visitorsOf(newcomer.principal, admitted).filter((visitor) => visitor !== newcomer);
  const limit = newcomer.user === undefined ? MAX_SOCKETS_PER_ADDRESS : MAX_SOCKETS_PER_USER;
  return others.length < limit ? undefined : maxBy(others, ({ heardAt }) => -heardAt);
}

/** Returns the oldest socket of the principal who has the most. */
export function selectForCapacityEviction(visitors: readonly Visitor[]): Visitor | undefined {
  return heaviest(visitors, () => 1);
}

/**
 * Returns the socket to close if unfinished messages take too much memory. They weigh their size times their
 * age. By size alone, many abandoned messages would displace one large upload, and by age alone, a flood would
 * displace a slow phone's.
 */
export function selectForMemoryEviction(visitors: readonly Visitor[]): Visitor | undefined {
  const total = sum(visitors, ({ unfinished }) => sum(unfinished.values(), ({ bytes }) => bytes));
  if (total <= MAX_UNFINISHED_BYTES) return undefined;
  // A Worker's clock stops while it computes, so without the 1, every weight could be 0.
  const now = Date.now() + 1;
  return heaviest(visitors, ({ unfinished }) =>
    sum(unfinished.values(), ({ bytes, startedAt }) => bytes * (now - startedAt)),
  );
}

/** Compares principals first, so that spreading a load over many sockets does not hide it. */
function heaviest(visitors: readonly Visitor[], weigh: (visitor: Visitor) => number) {
  const principals = new Set(visitors.map(({ principal }) => principal));
  const groups = [...principals].map((principal) => visitorsOf(principal, visitors));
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

function sum<Item>(items: Iterable<Item>, weigh: (item: Item) => number): number {
  return [...items].reduce((total, item) => total + weigh(item), 0);
}

/** Each tab has its own socket. */
const MAX_SOCKETS_PER_USER = 32;
/** For visitors without a `user`. Several classes can share a school's address. */
const MAX_SOCKETS_PER_ADDRESS = 128;
const MAX_CHECKS_PER_ADDRESS = 64;
/** A quarter of a Worker's 128 MB, because joining a message and relaying it each make a copy. */
const MAX_UNFINISHED_BYTES = 2 * MAX_WHOLE_BYTES;
