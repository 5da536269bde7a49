import { MAX_MISSES, type Pings } from './pings.ts';

/** A way to another node: a connection of the transport, or the detour over other members. */
export interface Link extends Pings {
  /** Names the connection. For a detour: the one over which the last relayed message of the member came. */
  peer: string;
  /** The router prefers the cheapest of the links to one node. A detour costs `Infinity`. */
  readonly cost: number;
  /** The instance that the other end names in its first hello; '' until then. */
  instance: string;
  /** The other end has had this node's hello. */
  known: boolean;
  /** Why this node does not take the other end as a member. The two then exchange only hellos. */
  refused: Refusal | null;
  helloAt: number;
  /** When the last message came over this link. */
  heardAt: number;
  /** When this node may send records again to correct the other end. */
  recordsAt: number;
  /** How many times in a row this node has sent records because the other end had another roster. */
  mismatches: number;
}

/** Why the two ends of a link cannot be members of one cluster. */
export interface Refusal {
  readonly code: 'duplicate-id' | 'election-mismatch';
  /** When both sides have equally many nodes, the other side may lead and this one may not. */
  readonly isAhead: boolean;
}

/** The connections of this node, by key and by the instance behind them. */
export interface Links {
  readonly links: Map<string, Link>;
  readonly linksByInstance: Map<string, readonly Link[]>;
}

export function createLink(peer: string, cost: number, now: number, instance = ''): Link {
  return {
    peer,
    cost,
    instance,
    known: false,
    refused: null,
    helloAt: now,
    heardAt: now,
    recordsAt: now,
    mismatches: 0,
    misses: 0,
    answeredAt: -Infinity,
    rttMs: undefined,
    pingAt: now,
    pending: null,
    sent: [],
  };
}

/** The other end of a link has said who it is. */
export function bindLink(all: Links, link: Link, instance: string): void {
  link.instance = instance;
  all.linksByInstance.set(instance, [...linksOf(all, instance), link]);
}

/** Gives the instance behind the link; '' for none. */
export function closeLink(all: Links, peer: string): string {
  const instance = all.links.get(peer)?.instance ?? '';
  const rest = linksOf(all, instance).filter((link) => link.peer !== peer);
  all.links.delete(peer);
  if (rest.length > 0) all.linksByInstance.set(instance, rest);
  else all.linksByInstance.delete(instance);
  return instance;
}

export function linksOf(all: Links, instance: string): readonly Link[] {
  return all.linksByInstance.get(instance) ?? [];
}

/** The fastest of the cheapest links to an instance whose other end answers (M4). */
export function bestLink(all: Links, instance: string): Link | undefined {
  let best: Link | undefined;
  for (const link of linksOf(all, instance)) {
    const order = best ? link.cost - best.cost || (link.rttMs ?? 0) - (best.rttMs ?? 0) : -1;
    if (order < 0 && isUsable(link)) best = link;
  }
  return best;
}

export const isIndirect = (link: Link): boolean => link.cost === Infinity;

/** Whether the other end has introduced itself, and is not refused. */
export const isAccepted = (link: Link): boolean => link.instance !== '' && !link.refused;

/** Whether a link can carry messages: its other end also answers pings. */
export const isUsable = (link: Link): boolean => isAccepted(link) && link.misses < MAX_MISSES;
