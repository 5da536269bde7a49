import {
  ANYTHING,
  BOOLEAN,
  checkRequired,
  checkValue,
  FUNCTION,
  hasMethods,
  integer,
  NAME,
  type Rules,
} from '../../base/validation.ts';
import type { Driver } from './driver.ts';
import { QuorumElection } from './machine/election/by-vote/by-vote.ts';
import type { QuorumOptions, QuorumSettings } from './machine/election/by-vote/settings.ts';
import { MAX_VOTERS } from './machine/election/by-vote/voter-config.ts';
import type { Elect } from './machine/election/election.ts';
import { oldestNode, type Strategy } from './machine/election/strategy.ts';
import { compareText } from './machine/wire/record.ts';
import { QuorumVoters } from './quorum-voters.ts';
import type { Voters } from './voters.ts';

export type { QuorumOptions };

/** A majority-vote election, created by {@link quorum}. */
export interface Quorum {
  readonly name: string;
  /** The ids of the initial voters, sorted. */
  readonly voters: readonly string[];
  readonly rankBy: Strategy;
  /** @internal */
  readonly elect: Elect;
  /** @internal Creates `node.voters`. */
  votersOf(driver: Driver): Voters;
}

/**
 * Elects the leader by a majority of named voters. There is at most one leader per epoch, even
 * during a network partition.
 *
 * This is Raft's leader election with pre-vote (Ongaro's dissertation, sections 3.4 and 9.6).
 * Unlike Raft, it has no log: the application's `evidence()` decides whether a candidate is up to
 * date.
 *
 * @param options - See {@link QuorumOptions}.
 * @returns A value for the `election` option of `join()`.
 * @throws TypeError or RangeError for an invalid option.
 * @example
 * const election = quorum({ voters: ['a', 'b', 'c'] });
 * const node = await join({ cluster: 'jobs', id: 'a', transport, store, election });
 */
export function quorum<Evidence = unknown>(options: QuorumOptions<Evidence>): Quorum {
  const settings = settingsOf(options as QuorumOptions);
  const { voters, rankBy } = settings;
  return Object.freeze({
    name: `quorum/${rankBy.name}`,
    voters,
    rankBy,
    elect: (view) => new QuorumElection(view, settings),
    votersOf: (driver) => new QuorumVoters(driver),
  } satisfies Quorum);
}

function settingsOf(options: QuorumOptions): QuorumSettings {
  checkRequired(RULES, options, ['voters'], 'quorum()');
  const { removeAfterMs = 12_000 } = options;
  if (removeAfterMs !== null) checkValue('removeAfterMs', removeAfterMs, integer(0), 'quorum()');

  return {
    voters: sortedIds(options.voters),
    rankBy: options.rankBy ?? oldestNode(),
    evidence: options.evidence ?? null,
    compareEvidence: options.compareEvidence ?? compareInOrder,
    ...timingOf(options),
    rankStepMs: options.rankStepMs ?? 400,
    backoffFactor: options.backoffFactor ?? 1.5,
    maxBackoffMs: options.maxBackoffMs ?? 10_000,
    preVote: options.preVote ?? true,
    removeAfterMs,
    minVoters: options.minVoters ?? 3,
  };
}

function sortedIds(voters: readonly string[]): readonly string[] {
  checkValue('voters.length', voters.length, integer(1, MAX_VOTERS), 'quorum()');
  for (const [index, id] of voters.entries()) checkValue(`voters[${index}]`, id, NAME, 'quorum()');
  const ids = [...voters].sort(compareText);
  const twice = ids.find((id, index) => id === ids[index + 1]);
  if (twice === undefined) return ids;
  throw new RangeError(`quorum(): voters must be different ids, got ${twice} twice`);
}

/** Resolves the timing options, whose valid ranges depend on `stickyMs`. */
function timingOf(
  options: QuorumOptions,
): Pick<QuorumSettings, 'stickyMs' | 'heartbeatMs' | 'leaseMs' | 'electionTimeoutMs'> {
  const { stickyMs = 3000 } = options;
  const { heartbeatMs = Math.min(500, Math.floor(stickyMs / 6)) } = options;
  checkValue('heartbeatMs', heartbeatMs, integer(1, Math.floor(stickyMs / 3)), 'quorum()');

  const [shortest, longest] = options.electionTimeoutMs ?? [stickyMs + 500, stickyMs + 800];
  // Campaigning within its own sticky window would break a voter's promise to the leader (Q5).
  checkValue('electionTimeoutMs[0]', shortest, integer(stickyMs + 1), 'quorum()');
  checkValue('electionTimeoutMs[1]', longest, integer(shortest), 'quorum()');

  const leaseMs = Math.floor(LEASE_SHARE * stickyMs);
  return { stickyMs, heartbeatMs, leaseMs, electionTimeoutMs: [shortest, longest] };
}

/** Compares numbers, strings, and arrays of them lexicographically. */
function compareInOrder(a: unknown, b: unknown): number {
  if (!Array.isArray(a) || !Array.isArray(b)) return compareScalars(a, b);
  const orders = a.slice(0, b.length).map((value, index) => compareScalars(value, b[index]));
  return orders.find((order) => order !== 0) ?? a.length - b.length;
}

/** Returns `NaN`, which counts as older, for incomparable values. */
function compareScalars(a: unknown, b: unknown): number {
  if (typeof a === 'number' && typeof b === 'number') return a - b;
  return typeof a === 'string' && typeof b === 'string' ? compareText(a, b) : Number.NaN;
}

const RULES: Rules<QuorumOptions> = {
  voters: { expected: 'an array of ids', isMet: Array.isArray },
  rankBy: {
    expected: 'a strategy, such as oldestNode()',
    isMet: (value) => hasMethods(value, 'compare'),
  },
  evidence: FUNCTION,
  compareEvidence: FUNCTION,
  stickyMs: /* @__PURE__ */ integer(100),
  heartbeatMs: ANYTHING,
  electionTimeoutMs: {
    expected: 'a [min, max] array',
    isMet: (value) => Array.isArray(value) && value.length === 2,
  },
  rankStepMs: /* @__PURE__ */ integer(0),
  backoffFactor: {
    type: 'number',
    expected: 'a number from 1 to 10',
    isMet: (value) => typeof value === 'number' && value >= 1 && value <= 10,
  },
  maxBackoffMs: /* @__PURE__ */ integer(1),
  preVote: BOOLEAN,
  removeAfterMs: ANYTHING,
  minVoters: /* @__PURE__ */ integer(1, MAX_VOTERS),
};

/**
 * The lease as a fraction of `stickyMs`. Leases cannot overlap while clock drift stays below 1/9
 * (Q6).
 */
const LEASE_SHARE = 0.8;
