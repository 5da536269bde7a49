import type { AckMessage, AskMessage, BeatMessage, Denial, VoteMessage } from './ballot-message.ts';
import {
  compareConfigs,
  differenceOf,
  hasVoter,
  isSameVoter,
  majorityOf,
  sortVoters,
  type Voter,
  type VoterConfig,
} from './voter-config.ts';
import type { Stander, VoterRecord } from './voter-record.ts';
import type { VotersRefusal } from './voting.ts';

/**
 * One voter, without time: what it has stored, what it has promised, and whom it has heard since.
 * Plain data, so that a test can visit every state that there is.
 */
export interface Ballot {
  readonly self: Stander;
  /**
   * What this voter has stored or, while `isStoring`, what the host is writing. Until it is written, this
   * voter sends nothing that rests on it.
   */
  readonly record: VoterRecord;
  readonly isStoring: boolean;
  /** `elect`: has won, and stores its config under the new epoch before it acts. */
  readonly role: 'follower' | 'candidate' | 'elect' | 'leader';
  /** Voters that have granted this candidacy. */
  readonly grants: readonly Voter[];
  /** Voters that have stored exactly this config, and said so in this epoch. */
  readonly holders: readonly Voter[];
  /** Effects that wait until the record is stored. */
  readonly withheld: readonly BallotEffect[];
}

export type BallotEffect =
  | { readonly type: 'store'; readonly record: VoterRecord }
  | {
      readonly type: 'reply';
      /** Instance of the candidate, or of the leader. */
      readonly to: string;
      readonly message: VoteMessage | AckMessage;
    }
  /** This voter has stored its vote for itself, and may ask the others now. */
  | { readonly type: 'solicit' }
  /** A majority has granted this epoch. */
  | { readonly type: 'won'; readonly epoch: number }
  /** This voter has won and stored its config, and may lead now. */
  | { readonly type: 'lead' }
  /** Another voter has reached a higher epoch, or leads in this one: the candidacy or the term is over. */
  | { readonly type: 'follow' };

export interface BallotStep {
  readonly ballot: Ballot;
  readonly effects: readonly BallotEffect[];
}

/** What this voter's clock and its application say of a question. */
export interface AskContext {
  /** Why this voter votes for no candidate now: it has just heard a leader, or has just started (Q4, Q6). */
  readonly reluctance: 'sticky' | 'silent' | null;
  /** Whether the candidate's evidence is at least as recent as this voter's (Q3). */
  readonly isRecent: boolean;
  readonly evidence: string;
}

/** The safety rules. Only tests replace one, to see that it is needed. */
export interface BallotRules {
  readonly compareConfigs: typeof compareConfigs;
  /** Whether the winner writes its config anew under its epoch. */
  readonly rewritesConfig: boolean;
  readonly hasVoter: typeof hasVoter;
  readonly majorityOf: typeof majorityOf;
  /** Whether a voter that takes a config enters the epoch in which that config was written. */
  readonly entersConfigEpoch: boolean;
  /** Whether a voter refuses a candidate whose config is older than its own. */
  readonly votesByConfig: boolean;
  /** Whether a vote binds for the whole epoch. */
  readonly votesOnce: boolean;
  /** Whether a change waits until a majority has stored the config before it. */
  readonly needsHolders: boolean;
  /** Whether a leader ignores acknowledgements of another epoch. */
  readonly countsOwnEpoch: boolean;
  /** Whether a leader that writes a new config forgets who has stored the one before. */
  readonly clearsHolders: boolean;
  readonly maxDifference: number;
}

export const BALLOT_RULES: BallotRules = /* @__PURE__ */ Object.freeze({
  compareConfigs,
  rewritesConfig: true,
  hasVoter,
  majorityOf,
  entersConfigEpoch: true,
  votesByConfig: true,
  votesOnce: true,
  needsHolders: true,
  countsOwnEpoch: true,
  clearsHolders: true,
  maxDifference: 1,
});

/** A voter that starts with what it has stored. */
export function startBallot(id: string, instance: string, record: VoterRecord): Ballot {
  return {
    self: { id, storageId: record.storageId, instance },
    record,
    isStoring: false,
    role: 'follower',
    grants: [],
    holders: [],
    withheld: [],
  };
}

/** Stands for an epoch above all that this voter knows; it stores its own vote before it asks others. */
export function stand(ballot: Ballot, epochSeen: number): BallotStep {
  const epoch = Math.max(ballot.record.epoch, epochSeen) + 1;
  const record = { ...ballot.record, epoch, votedFor: ballot.self };
  return store({ ...ballot, role: 'candidate', grants: [], holders: [] }, record, [
    { type: 'solicit' },
  ]);
}

/** Why a vote would be refused; `null` when it would be granted. Changes nothing (Q4). */
export function denialOf(
  { self, record }: Ballot,
  ask: AskMessage,
  { reluctance, isRecent }: AskContext,
  rules: BallotRules = BALLOT_RULES,
): Denial | null {
  if (ask.epoch < record.epoch) return 'epoch';
  const isMember = rules.hasVoter(ask.config, ask.candidate) && rules.hasVoter(ask.config, self);
  if (!isMember) return 'not-a-voter';
  const isOlder = record.config && rules.compareConfigs(ask.config, record.config) < 0;
  if (rules.votesByConfig && isOlder) return 'config';
  if (isRepeat(record, ask)) return null;
  if (reluctance) return reluctance;
  if (!isRecent) return 'evidence';
  const isTaken = ask.epoch === record.epoch && record.votedFor !== null;
  return isTaken && rules.votesOnce ? 'voted' : null;
}

/** Grants or refuses a vote (Q3). */
export function receiveAsk(
  ballot: Ballot,
  ask: AskMessage,
  context: AskContext,
  rules: BallotRules = BALLOT_RULES,
): BallotStep {
  const denial = denialOf(ballot, ask, context, rules);
  if (denial) return refuse(ballot, ask, denial, context, rules);
  const { record } = ballot;
  const config = newerOf(record.config, ask.config, rules);
  const next = { ...record, group: ask.group, epoch: ask.epoch, votedFor: ask.candidate, config };
  const reply = answer(ask.candidate.instance, voteOf(ballot, ask, null, next, context.evidence));
  if (isRepeat(record, ask)) return { ballot, effects: [reply] };
  return store(follower(ballot), next, [...overOf(ballot), reply]);
}

/** Counts a vote for this candidacy; a majority of its own config wins. */
export function receiveVote(
  ballot: Ballot,
  vote: VoteMessage,
  rules: BallotRules = BALLOT_RULES,
): BallotStep {
  const { record, role } = ballot;
  if (vote.reached > record.epoch) return reach(ballot, vote.reached, vote.config, rules);
  const isNews = isNewer(vote.config, record.config, rules);
  if (isNews && !isActing(ballot)) return install(ballot, record, vote.config, rules);
  // An answer to the trial before this candidacy names the same epoch, but is no vote (Q4).
  const isOurs =
    !vote.isTrial && vote.epoch === record.epoch && vote.candidate === ballot.self.instance;
  if (role !== 'candidate' || !isOurs || vote.denial) return still(ballot);
  return grant(ballot, vote.voter, rules);
}

/** Hears the leader of an epoch, takes its config, and says which one is stored here (Q9). */
export function receiveBeat(
  ballot: Ballot,
  beat: BeatMessage,
  evidence: string,
  rules: BallotRules = BALLOT_RULES,
): BallotStep {
  const { record } = ballot;
  const isHigher = beat.epoch > record.epoch;
  const isInstalled = (isHigher || !isActing(ballot)) && isNewer(beat.config, record.config, rules);
  const next = {
    ...record,
    group: beat.group,
    ...(isHigher && { epoch: beat.epoch, votedFor: null }),
    ...(isInstalled && beat.config && { config: beat.config }),
  };
  const isFollower = isHigher || isInstalled || (!isActing(ballot) && beat.epoch === record.epoch);
  const after = isFollower ? follower(ballot) : ballot;
  const reply = answer(beat.leader.instance, ackOf(ballot, beat, next, evidence));
  const effects = [...(isFollower ? overOf(ballot) : []), reply];
  if (!isHigher && !isInstalled) return { ballot: after, effects };
  return store(after, next, effects);
}

/** Notes who has stored this leader's config; a higher epoch ends its term (Q8). */
export function receiveAck(
  ballot: Ballot,
  ack: AckMessage,
  rules: BallotRules = BALLOT_RULES,
): BallotStep {
  const { record, role, holders } = ballot;
  const isOther = ack.epoch !== record.epoch;
  if (isOther && rules.countsOwnEpoch) {
    return ack.epoch > record.epoch ? reach(ballot, ack.epoch, null, rules) : still(ballot);
  }
  const { config } = record;
  if (role !== 'leader' || ballot.isStoring || !config) return still(ballot);
  const isHolder = ack.configEpoch === config.epoch && ack.configVersion === config.version;
  if (!isHolder || !rules.hasVoter(config, ack.voter)) return still(ballot);
  return still({ ...ballot, holders: withVoter(holders, ack.voter) });
}

/** Takes a newer config of another node; a leader does so only when it is of a higher epoch (Q9). */
export function receiveConfig(
  ballot: Ballot,
  group: string,
  config: VoterConfig,
  rules: BallotRules = BALLOT_RULES,
): BallotStep {
  const { record } = ballot;
  const isHigher = rules.entersConfigEpoch && config.epoch > record.epoch;
  if (!isHigher && isActing(ballot)) return still(ballot);
  if (!isNewer(config, record.config, rules)) return still(ballot);
  return install(ballot, { ...record, group }, config, rules);
}

/** Why this node cannot change the voters to these now; `null` when it can. */
export function refusalOf(
  ballot: Ballot,
  voters: readonly Voter[],
  rules: BallotRules = BALLOT_RULES,
): VotersRefusal | null {
  const { config } = ballot.record;
  if (ballot.role !== 'leader' || !config) return 'not-leader';
  if (voters.length === 0) return 'never-empty';
  if (differenceOf(config.voters, voters) > rules.maxDifference) return 'one-at-a-time';
  // An id that is listed with two storages would have two votes (Q2).
  if (new Set(voters.map(({ id }) => id)).size < voters.length) return 'one-at-a-time';
  if (!voters.some((voter) => isSameVoter(voter, ballot.self))) return 'leader-stays';
  if (ballot.isStoring || !isHeld(ballot, rules)) return 'config-quorum';
  return null;
}

/** Whether a majority of the voters has stored the config in force, in this epoch. */
export function isHeld(ballot: Ballot, rules: BallotRules = BALLOT_RULES): boolean {
  const { config } = ballot.record;
  if (!rules.needsHolders) return true;
  return config !== null && ballot.holders.length >= rules.majorityOf(config.voters.length);
}

/** Changes the voters, if nothing forbids it. */
export function reconfigure(
  ballot: Ballot,
  voters: readonly Voter[],
  rules: BallotRules = BALLOT_RULES,
): BallotStep {
  const { config, epoch } = ballot.record;
  if (refusalOf(ballot, voters, rules) || !config) return still(ballot);
  const next = { epoch: rules.rewritesConfig ? epoch : config.epoch, version: config.version + 1 };
  const holders = rules.clearsHolders ? [] : ballot.holders;
  return store(
    { ...ballot, holders },
    {
      ...ballot.record,
      config: { ...next, voters: sortVoters(voters) },
    },
    [],
  );
}

/** Gives a candidacy or a term up. This voter's vote in the epoch stays as it is. */
export function standDown(ballot: Ballot): Ballot {
  return follower(ballot);
}

/** The host has stored the record: gives the effects that have waited for that. */
export function stored(ballot: Ballot, rules: BallotRules = BALLOT_RULES): BallotStep {
  const done = { ...ballot, isStoring: false, withheld: [] };
  if (ballot.role === 'elect') {
    return {
      ballot: { ...done, role: 'leader', holders: [ballot.self] },
      effects: [{ type: 'lead' }],
    };
  }
  if (ballot.role === 'leader') {
    const holders = withVoter(ballot.holders, ballot.self);
    return { ballot: { ...done, holders }, effects: ballot.withheld };
  }
  if (ballot.role !== 'candidate' || !ballot.withheld.some(({ type }) => type === 'solicit')) {
    return { ballot: done, effects: ballot.withheld };
  }
  const step = grant(done, ballot.self, rules);
  return { ballot: step.ballot, effects: [...ballot.withheld, ...step.effects] };
}

/** Counts a vote for this candidate. Even its own vote counts only if the config lists it as a voter (Q2). */
function grant(ballot: Ballot, voter: Voter, rules: BallotRules): BallotStep {
  const { record } = ballot;
  const { config, epoch } = record;
  if (!config || !rules.hasVoter(config, voter)) return still(ballot);
  const grants = withVoter(ballot.grants, voter);
  if (grants.length < rules.majorityOf(config.voters.length)) return still({ ...ballot, grants });
  const rewritten = rules.rewritesConfig ? { ...config, epoch } : config;
  const step = store({ ...ballot, grants, role: 'elect' }, { ...record, config: rewritten }, []);
  return { ballot: step.ballot, effects: [{ type: 'won', epoch }, ...step.effects] };
}

function refuse(
  ballot: Ballot,
  ask: AskMessage,
  denial: Denial,
  { evidence }: AskContext,
  rules: BallotRules,
): BallotStep {
  const { record } = ballot;
  // A candidate that is no voter, or stands while the leader lives, does not raise this voter's epoch (Q4).
  const isKnown = rules.hasVoter(record.config, ask.candidate);
  const isReached = isKnown && (denial === 'config' || denial === 'evidence');
  const isHigher = isReached && ask.epoch > record.epoch;
  const next = isHigher ? { ...record, epoch: ask.epoch, votedFor: null } : record;
  const reply = answer(ask.candidate.instance, voteOf(ballot, ask, denial, next, evidence));
  if (!isHigher) return { ballot, effects: [reply] };
  return store(follower(ballot), next, [...overOf(ballot), reply]);
}

/** Another voter has reached a higher epoch: this voter enters it too, and has not voted there yet. */
function reach(
  ballot: Ballot,
  epoch: number,
  config: VoterConfig | null,
  rules: BallotRules,
): BallotStep {
  const record = { ...ballot.record, epoch, votedFor: null };
  if (isNewer(config, record.config, rules)) return install(ballot, record, config, rules);
  return store(follower(ballot), record, overOf(ballot));
}

/**
 * The epoch of a config has a winner already. So a voter that takes the config enters that epoch: otherwise
 * it could stand there as well, and win with voters that have not voted there, or were no voters yet (Q9).
 */
function install(
  ballot: Ballot,
  record: VoterRecord,
  config: VoterConfig,
  rules: BallotRules,
): BallotStep {
  const isEntered = rules.entersConfigEpoch && config.epoch > record.epoch;
  const entered = isEntered ? { ...record, epoch: config.epoch, votedFor: null } : record;
  return store(follower(ballot), { ...entered, config }, overOf(ballot));
}

function store(ballot: Ballot, record: VoterRecord, withheld: readonly BallotEffect[]): BallotStep {
  // The end of a term or candidacy does not rest on the record, so it need not wait for the store.
  const now = withheld.filter(({ type }) => type === 'follow');
  const later = withheld.filter(({ type }) => type !== 'follow');
  const next = { ...ballot, record, isStoring: true, withheld: later };
  return { ballot: next, effects: [...now, { type: 'store', record }] };
}

function follower(ballot: Ballot): Ballot {
  if (ballot.role === 'follower') return ballot;
  return { ...ballot, role: 'follower', grants: [], holders: [] };
}

function overOf(ballot: Ballot): readonly BallotEffect[] {
  return ballot.role === 'follower' ? [] : [{ type: 'follow' }];
}

/** Whether this voter has won its epoch, so that it alone may change the config. */
function isActing(ballot: Ballot): boolean {
  return ballot.role === 'leader' || ballot.role === 'elect';
}

function isRepeat(record: VoterRecord, ask: AskMessage): boolean {
  const { votedFor } = record;
  if (ask.epoch !== record.epoch || !votedFor) return false;
  const { id, storageId, instance } = ask.candidate;
  return votedFor.id === id && votedFor.storageId === storageId && votedFor.instance === instance;
}

function isNewer(
  config: VoterConfig | null,
  than: VoterConfig | null,
  rules: BallotRules,
): config is VoterConfig {
  return config !== null && (than === null || rules.compareConfigs(config, than) > 0);
}

function newerOf(a: VoterConfig | null, b: VoterConfig, rules: BallotRules): VoterConfig {
  return a && !isNewer(b, a, rules) ? a : b;
}

function withVoter(voters: readonly Voter[], { id, storageId }: Voter): readonly Voter[] {
  const isIn = voters.some((voter) => voter.id === id && voter.storageId === storageId);
  return isIn ? voters : sortVoters([...voters, { id, storageId }]);
}

/** This voter's answer to a candidate. `record`: the record that the voter has stored when it sends the answer. */
export function voteOf(
  { self }: Ballot,
  ask: AskMessage,
  denial: Denial | null,
  { epoch, config }: VoterRecord,
  evidence: string,
): VoteMessage {
  const { id, storageId } = self;
  // Only a refusal can bring a newer config: this voter grants no vote to a candidate whose config is older.
  const isNews = denial !== null && config !== null && compareConfigs(config, ask.config) > 0;
  return {
    type: 'vote',
    group: ask.group,
    isTrial: ask.isTrial,
    epoch: ask.epoch,
    candidate: ask.candidate.instance,
    voter: { id, storageId },
    denial,
    reached: epoch,
    evidence,
    config: isNews ? config : null,
  };
}

function ackOf(
  { self }: Ballot,
  beat: BeatMessage,
  { epoch, config, group }: VoterRecord,
  evidence: string,
): AckMessage {
  const { id, storageId } = self;
  return {
    type: 'ack',
    group,
    epoch,
    round: beat.round,
    voter: { id, storageId },
    configEpoch: config?.epoch ?? 0,
    configVersion: config?.version ?? 0,
    evidence,
  };
}

function answer(to: string, message: VoteMessage | AckMessage): BallotEffect {
  return { type: 'reply', to, message };
}

function still(ballot: Ballot): BallotStep {
  return { ballot, effects: [] };
}
