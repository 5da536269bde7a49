import { majorityOf } from '../../../../../../../src/engines/mesh/machine/election/by-vote/voter-config.ts';
import {
  SAFETY_RULES,
  type SafetyRules,
} from '../../../../../../../src/engines/mesh/machine/election/by-vote/voter-state.ts';
import type { WorldOptions } from './bounds.ts';

/** A safety rule that is disabled to produce a counterexample. */
export interface BrokenRule {
  readonly name: keyof SafetyRules;
  /** Describes what allows two leaders in one epoch. */
  readonly when: string;
  /** The smallest model that contains the counterexample. */
  readonly world: WorldOptions;
}

export const BROKEN_RULES: readonly BrokenRule[] = [
  broken('votesByConfig', 'a candidate with an older config gets votes', { votesByConfig: false }),
  broken('needsHolders', 'a change does not wait for the previous config to commit', {
    needsHolders: false,
  }),
  broken('countsOwnEpoch', 'acknowledgments from another epoch commit a config', {
    countsOwnEpoch: false,
  }),
  broken('maxDifference', 'the voters change by more than one at a time', {
    maxDifference: Number.POSITIVE_INFINITY,
  }),
  broken('clearsHolders', 'acknowledgments carry over to the next config', {
    clearsHolders: false,
  }),
  broken('votesOnce', 'a voter votes twice in one epoch', { votesOnce: false }),
  broken(
    'rewritesRecord',
    'a voter trusts a record that it can read after a failed write',
    { rewritesRecord: false },
    { epochs: 1, versions: 1 },
  ),
  broken(
    'hasVoter',
    'a voter keeps voting after losing its storage',
    { hasVoter: (config, { id }) => config?.voters.some((voter) => voter.id === id) ?? false },
    { hasLoss: true },
  ),
  broken(
    'majorityOf',
    'two of four voters count as a majority',
    { majorityOf: () => majorityOf(2) },
    { voters: 4 },
  ),
  broken(
    'compareConfigs',
    'configs are ordered by version alone',
    { compareConfigs: (a, b) => a.version - b.version, rewritesConfig: false },
    { epochs: 3, isCalm: true },
  ),
  broken(
    'entersConfigEpoch',
    'a voter campaigns in the epoch of a config it adopted',
    { entersConfigEpoch: false },
    { epochs: 1, hasLoss: true },
  ),
];

function broken(
  name: keyof SafetyRules,
  when: string,
  rules: Partial<SafetyRules>,
  bounds: WorldOptions = {},
): BrokenRule {
  const world = { epochs: 2, ...bounds, rules: { ...SAFETY_RULES, ...rules } };
  return { name, when, world };
}
