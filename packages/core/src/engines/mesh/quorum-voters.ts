import { DoyenError } from '../../base/error.ts';
import { checkValue, NAME } from '../../base/validation.ts';
import { hasEnded } from '../../node/engine.ts';
import { leftError } from '../../node/leadership.ts';
import type { Driver } from './driver.ts';
import type { VoterConfig } from './machine/election/by-vote/voter-config.ts';
import type { ChangeRefusal, VoterRole, VotersChange } from './machine/election/by-vote/voting.ts';
import { Voters, votingOf } from './voters.ts';

const ADVICE: Partial<Record<ChangeRefusal, string>> = {
  'learner-behind':
    "Its evidence() did not reach the leader's within 10 s. Replicate the state to it, then call voters.add() again.",
  'voters-behind':
    "Voters whose evidence() is behind the leader's would form a majority. Replicate the state to them, then try again.",
  lost: 'The term ended or the time ran out before a majority had confirmed the change. It may still take effect, so check voters.config.',
};

/**
 * A voter change was refused. The voters are unchanged, unless `rule` is `lost`, when the outcome
 * is unknown.
 */
export class VotersRefusedError extends DoyenError {
  static {
    VotersRefusedError.prototype.name = 'VotersRefusedError';
  }

  /** The rule that forbids the change. */
  readonly rule: ChangeRefusal;

  constructor(rule: ChangeRefusal, change: VotersChange) {
    const summary = `cannot ${change.kind} ${change.id}: ${rule}`;
    super('voters-refused', ADVICE[rule] ? `${summary}. ${ADVICE[rule]}` : summary);
    this.rule = rule;
  }
}

/** `node.voters` in a `quorum()` election. */
export class QuorumVoters extends Voters {
  readonly #driver: Driver;

  constructor(driver: Driver) {
    super();
    this.#driver = driver;
  }

  override get config(): VoterConfig | null {
    return votingOf(this.#driver.machine).config;
  }

  override get role(): VoterRole {
    return votingOf(this.#driver.machine).role;
  }

  protected override async change(change: VotersChange): Promise<void> {
    checkValue('id', change.id, NAME, `voters.${change.kind}()`);
    if (hasEnded(this.#driver.machine.state)) throw leftError();
    const refusal = await new Promise<ChangeRefusal | null>((done) => {
      this.#driver.input((machine) => votingOf(machine).changeVoters(change, done));
    });
    if (refusal) throw new VotersRefusedError(refusal, change);
  }
}
