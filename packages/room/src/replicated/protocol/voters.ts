/** Maps each voting replica to its failure domain: its device or, with `quorum()`, its node id. */
export type VoterSet = { readonly [voter: string]: string };

/**
 * Whether `votes` form a quorum in every set. There are two sets during a reconfiguration, as in
 * Raft's joint consensus (Raft paper, section 6).
 *
 * A quorum is a majority of domains, each represented by a majority of its replicas, like
 * ZooKeeper's hierarchical quorums. Tabs of one browser therefore share one vote (R16).
 */
export function isQuorum(sets: readonly VoterSet[], votes: readonly (string | null)[]): boolean {
  const cast = new Set(votes);
  return sets.every((set) => {
    const margins = new Map<string, number>();
    for (const [voter, domain] of Object.entries(set)) {
      margins.set(domain, (margins.get(domain) ?? 0) + (cast.has(voter) ? 1 : -1));
    }
    return 2 * [...margins.values()].filter((margin) => margin > 0).length > margins.size;
  });
}

export function isSameVoterSet(a: VoterSet, b: VoterSet): boolean {
  const voters = Object.keys(a);
  return voters.length === Object.keys(b).length && voters.every((id) => a[id] === b[id]);
}

/** The distinct failure domains that vote or, during a reconfiguration, that have voted so far. */
export function domainsOf([current = NO_VOTERS]: readonly VoterSet[]): ReadonlySet<string> {
  const domains = DOMAINS.get(current) ?? new Set(Object.values(current));
  DOMAINS.set(current, domains);
  return domains;
}

export const hasVoter = (sets: readonly VoterSet[], voter: string): boolean =>
  sets.some((set) => Object.hasOwn(set, voter));

const NO_VOTERS: VoterSet = {};
/** Every replica needs these for every call. */
const DOMAINS = new WeakMap<VoterSet, ReadonlySet<string>>();
