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
} from '../base/validation.ts';
import { QuorumElection } from '../machine/election/by-vote/by-vote.ts';
import type { QuorumOptions, QuorumSettings } from '../machine/election/by-vote/settings.ts';
import { MAX_VOTERS } from '../machine/election/by-vote/voter-config.ts';
import type { Elect } from '../machine/election/election.ts';
import { oldestNode, type Strategy } from '../machine/election/strategy.ts';
import { compareText } from '../machine/wire/record.ts';
import type { Driver } from './driver.ts';
import { QuorumVoters } from './quorum-voters.ts';
import type { Voters } from './voters.ts';

export type { QuorumOptions };

/** An election by votes, as {@link quorum} makes it. */
export interface Quorum {
  readonly name: string;
  /** Ids of the first voters, sorted. */
  readonly voters: readonly string[];
  readonly rankBy: Strategy;
  /** @internal */
  readonly elect: Elect;
  /** @internal What `node.voters` is. */
  votersOf(driver: Driver): Voters;
}

/**
 * A leader that a majority of named voters has elected, and still acknowledges: at most one an
 * epoch, whatever the network does (Q0 to Q11).
 * @throws TypeError or RangeError that names the option, what was expected, and what came.
 */
export function quorum<Evidence = unknown>(options: QuorumOptions<Evidence>): Quorum {
  const settings = settingsOf(options as QuorumOptions);
  const { voters, rankBy } = settings;
  return Object.freeze({
    name: `quorum/${rankBy.name}`,
    voters,
    rankBy,
    elect: (host) => new QuorumElection(host, settings),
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

/** Each of these times bounds the next one. */
function timingOf(
  options: QuorumOptions,
): Pick<QuorumSettings, 'stickyMs' | 'heartbeatMs' | 'leaseMs' | 'electionTimeoutMs'> {
  const { stickyMs = 3000 } = options;
  const { heartbeatMs = Math.min(500, Math.floor(stickyMs / 6)) } = options;
  checkValue('heartbeatMs', heartbeatMs, integer(1, Math.floor(stickyMs / 3)), 'quorum()');
  const [shortest, longest] = options.electionTimeoutMs ?? [stickyMs + 500, stickyMs + 800];
  // A voter that stood within its own sticky window would break what it has promised (Q5).
  checkValue('electionTimeoutMs[0]', shortest, integer(stickyMs + 1), 'quorum()');
  checkValue('electionTimeoutMs[1]', longest, integer(shortest), 'quorum()');
  const leaseMs = Math.floor(LEASE_SHARE * stickyMs);
  return { stickyMs, heartbeatMs, leaseMs, electionTimeoutMs: [shortest, longest] };
}

/** Numbers, texts, and arrays of them, element by element. */
function compareInOrder(a: unknown, b: unknown): number {
  if (!Array.isArray(a) || !Array.isArray(b)) return compareScalars(a, b);
  const orders = a.slice(0, b.length).map((value, index) => compareScalars(value, b[index]));
  return orders.find((order) => order !== 0) ?? a.length - b.length;
}

/** `NaN`, which counts as older, for what cannot be compared. */
function compareScalars(a: unknown, b: unknown): number {
  if (typeof a === 'number' && typeof b === 'number') return a - b;
  return typeof a === 'string' && typeof b === 'string' ? compareText(a, b) : Number.NaN;
}

const RULES: Rules<QuorumOptions> = {
  voters: ['array', 'an array of ids', Array.isArray],
  rankBy: ['strategy', 'a strategy, such as oldestNode()', (value) => hasMethods(value, 'compare')],
  evidence: FUNCTION,
  compareEvidence: FUNCTION,
  stickyMs: /* @__PURE__ */ integer(100),
  heartbeatMs: ANYTHING,
  electionTimeoutMs: [
    'array',
    'a [min, max] array',
    (value) => Array.isArray(value) && value.length === 2,
  ],
  rankStepMs: /* @__PURE__ */ integer(0),
  backoffFactor: [
    'number',
    'a number from 1 to 10',
    (value) => typeof value === 'number' && value >= 1 && value <= 10,
  ],
  maxBackoffMs: /* @__PURE__ */ integer(1),
  preVote: BOOLEAN,
  removeAfterMs: ANYTHING,
  minVoters: /* @__PURE__ */ integer(1, MAX_VOTERS),
};

/** With this share, two leases cannot overlap while the voters' clocks run alike to a ninth (Q6). */
const LEASE_SHARE = 0.8;
