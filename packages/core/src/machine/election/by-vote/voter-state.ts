import type {
  AckMessage,
  Denial,
  HeartbeatMessage,
  RequestVoteMessage,
  VoteMessage,
} from './ballot-message.ts';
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
import type { CandidateId, VoterRecord } from './voter-record.ts';
import type { VotersRefusal } from './voting.ts';

/**
 * One voter, without time: what it has stored, what it has promised, and whom it has heard since.
 * Plain data, so that a test can visit every state that there is.
 */
export interface VoterState {
  readonly self: CandidateId;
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
  readonly withheld: readonly VoterEffect[];
}

export type VoterEffect =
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

export interface VoterStep {
  readonly voterState: VoterState;
  readonly effects: readonly VoterEffect[];
}

/** What this voter's clock and its application say of a question. */
export interface VoteContext {
  /** Why this voter votes for no candidate now: it has just heard a leader, or has just started (Q4, Q6). */
  readonly leaseDenial: 'sticky' | 'silent' | null;
  /** Whether the candidate's evidence is at least as recent as this voter's (Q3). */
  readonly isRecent: boolean;
  readonly evidence: string;
}

/** The safety rules. Only tests replace one, to see that it is needed. */
export interface SafetyRules {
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

export const SAFETY_RULES: SafetyRules = /* @__PURE__ */ Object.freeze({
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
export function createVoterState(id: string, instance: string, record: VoterRecord): VoterState {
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
export function startCampaign(voterState: VoterState, epochSeen: number): VoterStep {
  const epoch = Math.max(voterState.record.epoch, epochSeen) + 1;
  const record = { ...voterState.record, epoch, votedFor: voterState.self };
  return store({ ...voterState, role: 'candidate', grants: [], holders: [] }, record, [
    { type: 'solicit' },
  ]);
}

/** Why a vote would be refused; `null` when it would be granted. Changes nothing (Q4). */
export function denialOf(
  { self, record }: VoterState,
  request: RequestVoteMessage,
  { leaseDenial, isRecent }: VoteContext,
  rules: SafetyRules = SAFETY_RULES,
): Denial | null {
  if (request.epoch < record.epoch) return 'epoch';
  const isMember =
    rules.hasVoter(request.config, request.candidate) && rules.hasVoter(request.config, self);
  if (!isMember) return 'not-a-voter';
  const isOlder = record.config && rules.compareConfigs(request.config, record.config) < 0;
  if (rules.votesByConfig && isOlder) return 'config';
  if (isRepeat(record, request)) return null;
  if (leaseDenial) return leaseDenial;
  if (!isRecent) return 'evidence';
  const isTaken = request.epoch === record.epoch && record.votedFor !== null;
  return isTaken && rules.votesOnce ? 'voted' : null;
}

/** Grants or refuses a vote (Q3). */
export function receiveRequestVote(
  voterState: VoterState,
  request: RequestVoteMessage,
  context: VoteContext,
  rules: SafetyRules = SAFETY_RULES,
): VoterStep {
  const denial = denialOf(voterState, request, context, rules);
  if (denial) return refuse(voterState, request, denial, context, rules);
  const { record } = voterState;
  const config = newerOf(record.config, request.config, rules);
  const next = {
    ...record,
    group: request.group,
    epoch: request.epoch,
    votedFor: request.candidate,
    config,
  };
  const reply = replyTo(
    request.candidate.instance,
    voteOf(voterState, request, null, next, context.evidence),
  );
  if (isRepeat(record, request)) return { voterState, effects: [reply] };
  return store(follower(voterState), next, [...stepDownEffects(voterState), reply]);
}

/** Counts a vote for this candidacy; a majority of its own config wins. */
export function receiveVote(
  voterState: VoterState,
  vote: VoteMessage,
  rules: SafetyRules = SAFETY_RULES,
): VoterStep {
  const { record, role } = voterState;
  if (vote.reached > record.epoch) return enterEpoch(voterState, vote.reached, vote.config, rules);
  const hasNewerConfig = isNewer(vote.config, record.config, rules);
  if (hasNewerConfig && !hasWon(voterState)) return install(voterState, record, vote.config, rules);
  // An answer to the trial before this candidacy names the same epoch, but is no vote (Q4).
  const isOurs =
    !vote.isPreVote && vote.epoch === record.epoch && vote.candidate === voterState.self.instance;
  if (role !== 'candidate' || !isOurs || vote.denial) return noEffects(voterState);
  return grant(voterState, vote.voter, rules);
}

/** Hears the leader of an epoch, takes its config, and says which one is stored here (Q9). */
export function receiveHeartbeat(
  voterState: VoterState,
  heartbeat: HeartbeatMessage,
  evidence: string,
  rules: SafetyRules = SAFETY_RULES,
): VoterStep {
  const { record } = voterState;
  const isHigher = heartbeat.epoch > record.epoch;
  const isInstalled =
    (isHigher || !hasWon(voterState)) && isNewer(heartbeat.config, record.config, rules);
  const next = {
    ...record,
    group: heartbeat.group,
    ...(isHigher && { epoch: heartbeat.epoch, votedFor: null }),
    ...(isInstalled && heartbeat.config && { config: heartbeat.config }),
  };
  const isFollower =
    isHigher || isInstalled || (!hasWon(voterState) && heartbeat.epoch === record.epoch);
  const after = isFollower ? follower(voterState) : voterState;
  const reply = replyTo(heartbeat.leader.instance, ackOf(voterState, heartbeat, next, evidence));
  const effects = [...(isFollower ? stepDownEffects(voterState) : []), reply];
  if (!isHigher && !isInstalled) return { voterState: after, effects };
  return store(after, next, effects);
}

/** Notes who has stored this leader's config; a higher epoch ends its term (Q8). */
export function receiveAck(
  voterState: VoterState,
  ack: AckMessage,
  rules: SafetyRules = SAFETY_RULES,
): VoterStep {
  const { record, role, holders } = voterState;
  const isOther = ack.epoch !== record.epoch;
  if (isOther && rules.countsOwnEpoch) {
    return ack.epoch > record.epoch
      ? enterEpoch(voterState, ack.epoch, null, rules)
      : noEffects(voterState);
  }
  const { config } = record;
  if (role !== 'leader' || voterState.isStoring || !config) return noEffects(voterState);
  const isHolder = ack.configEpoch === config.epoch && ack.configVersion === config.version;
  if (!isHolder || !rules.hasVoter(config, ack.voter)) return noEffects(voterState);
  return noEffects({ ...voterState, holders: withVoter(holders, ack.voter) });
}

/** Takes a newer config of another node; a leader does so only when it is of a higher epoch (Q9). */
export function receiveConfig(
  voterState: VoterState,
  group: string,
  config: VoterConfig,
  rules: SafetyRules = SAFETY_RULES,
): VoterStep {
  const { record } = voterState;
  const isHigher = rules.entersConfigEpoch && config.epoch > record.epoch;
  if (!isHigher && hasWon(voterState)) return noEffects(voterState);
  if (!isNewer(config, record.config, rules)) return noEffects(voterState);
  return install(voterState, { ...record, group }, config, rules);
}

/** Why this node cannot change the voters to these now; `null` when it can. */
export function refusalOf(
  voterState: VoterState,
  voters: readonly Voter[],
  rules: SafetyRules = SAFETY_RULES,
): VotersRefusal | null {
  const { config } = voterState.record;
  if (voterState.role !== 'leader' || !config) return 'not-leader';
  if (voters.length === 0) return 'never-empty';
  if (differenceOf(config.voters, voters) > rules.maxDifference) return 'one-at-a-time';
  // An id that is listed with two storages would have two votes (Q2).
  if (new Set(voters.map(({ id }) => id)).size < voters.length) return 'one-at-a-time';
  if (!voters.some((voter) => isSameVoter(voter, voterState.self))) return 'leader-stays';
  if (voterState.isStoring || !isConfigCommitted(voterState, rules)) return 'config-quorum';
  return null;
}

/** Whether a majority of the voters has stored the config in force, in this epoch. */
export function isConfigCommitted(
  voterState: VoterState,
  rules: SafetyRules = SAFETY_RULES,
): boolean {
  const { config } = voterState.record;
  if (!rules.needsHolders) return true;
  return config !== null && voterState.holders.length >= rules.majorityOf(config.voters.length);
}

/** Changes the voters, if nothing forbids it. */
export function reconfigure(
  voterState: VoterState,
  voters: readonly Voter[],
  rules: SafetyRules = SAFETY_RULES,
): VoterStep {
  const { config, epoch } = voterState.record;
  if (refusalOf(voterState, voters, rules) || !config) return noEffects(voterState);
  const next = { epoch: rules.rewritesConfig ? epoch : config.epoch, version: config.version + 1 };
  const holders = rules.clearsHolders ? [] : voterState.holders;
  return store(
    { ...voterState, holders },
    {
      ...voterState.record,
      config: { ...next, voters: sortVoters(voters) },
    },
    [],
  );
}

/** Gives a candidacy or a term up. This voter's vote in the epoch stays as it is. */
export function stepDown(voterState: VoterState): VoterState {
  return follower(voterState);
}

/** The host has stored the record: gives the effects that have waited for that. */
export function stored(voterState: VoterState, rules: SafetyRules = SAFETY_RULES): VoterStep {
  const done = { ...voterState, isStoring: false, withheld: [] };
  if (voterState.role === 'elect') {
    return {
      voterState: { ...done, role: 'leader', holders: [voterState.self] },
      effects: [{ type: 'lead' }],
    };
  }
  if (voterState.role === 'leader') {
    const holders = withVoter(voterState.holders, voterState.self);
    return { voterState: { ...done, holders }, effects: voterState.withheld };
  }
  if (
    voterState.role !== 'candidate' ||
    !voterState.withheld.some(({ type }) => type === 'solicit')
  ) {
    return { voterState: done, effects: voterState.withheld };
  }
  const step = grant(done, voterState.self, rules);
  return { voterState: step.voterState, effects: [...voterState.withheld, ...step.effects] };
}

/** Counts a vote for this candidate. Even its own vote counts only if the config lists it as a voter (Q2). */
function grant(voterState: VoterState, voter: Voter, rules: SafetyRules): VoterStep {
  const { record } = voterState;
  const { config, epoch } = record;
  if (!config || !rules.hasVoter(config, voter)) return noEffects(voterState);
  const grants = withVoter(voterState.grants, voter);
  if (grants.length < rules.majorityOf(config.voters.length))
    return noEffects({ ...voterState, grants });
  const rewritten = rules.rewritesConfig ? { ...config, epoch } : config;
  const step = store(
    { ...voterState, grants, role: 'elect' },
    { ...record, config: rewritten },
    [],
  );
  return { voterState: step.voterState, effects: [{ type: 'won', epoch }, ...step.effects] };
}

function refuse(
  voterState: VoterState,
  request: RequestVoteMessage,
  denial: Denial,
  { evidence }: VoteContext,
  rules: SafetyRules,
): VoterStep {
  const { record } = voterState;
  // A candidate that is no voter, or stands while the leader lives, does not raise this voter's epoch (Q4).
  const isKnown = rules.hasVoter(record.config, request.candidate);
  const isReached = isKnown && (denial === 'config' || denial === 'evidence');
  const isHigher = isReached && request.epoch > record.epoch;
  const next = isHigher ? { ...record, epoch: request.epoch, votedFor: null } : record;
  const reply = replyTo(
    request.candidate.instance,
    voteOf(voterState, request, denial, next, evidence),
  );
  if (!isHigher) return { voterState, effects: [reply] };
  return store(follower(voterState), next, [...stepDownEffects(voterState), reply]);
}

/** Another voter has reached a higher epoch: this voter enters it too, and has not voted there yet. */
function enterEpoch(
  voterState: VoterState,
  epoch: number,
  config: VoterConfig | null,
  rules: SafetyRules,
): VoterStep {
  const record = { ...voterState.record, epoch, votedFor: null };
  if (isNewer(config, record.config, rules)) return install(voterState, record, config, rules);
  return store(follower(voterState), record, stepDownEffects(voterState));
}

/**
 * The epoch of a config has a winner already. So a voter that takes the config enters that epoch: otherwise
 * it could stand there as well, and win with voters that have not voted there, or were no voters yet (Q9).
 */
function install(
  voterState: VoterState,
  record: VoterRecord,
  config: VoterConfig,
  rules: SafetyRules,
): VoterStep {
  const isEntered = rules.entersConfigEpoch && config.epoch > record.epoch;
  const entered = isEntered ? { ...record, epoch: config.epoch, votedFor: null } : record;
  return store(follower(voterState), { ...entered, config }, stepDownEffects(voterState));
}

function store(
  voterState: VoterState,
  record: VoterRecord,
  withheld: readonly VoterEffect[],
): VoterStep {
  // The end of a term or candidacy does not rest on the record, so it need not wait for the store.
  const now = withheld.filter(({ type }) => type === 'follow');
  const later = withheld.filter(({ type }) => type !== 'follow');
  const next = { ...voterState, record, isStoring: true, withheld: later };
  return { voterState: next, effects: [...now, { type: 'store', record }] };
}

function follower(voterState: VoterState): VoterState {
  if (voterState.role === 'follower') return voterState;
  return { ...voterState, role: 'follower', grants: [], holders: [] };
}

function stepDownEffects(voterState: VoterState): readonly VoterEffect[] {
  return voterState.role === 'follower' ? [] : [{ type: 'follow' }];
}

/** Whether this voter has won its epoch, so that it alone may change the config. */
function hasWon(voterState: VoterState): boolean {
  return voterState.role === 'leader' || voterState.role === 'elect';
}

function isRepeat(record: VoterRecord, request: RequestVoteMessage): boolean {
  const { votedFor } = record;
  if (request.epoch !== record.epoch || !votedFor) return false;
  const { id, storageId, instance } = request.candidate;
  return votedFor.id === id && votedFor.storageId === storageId && votedFor.instance === instance;
}

function isNewer(
  config: VoterConfig | null,
  than: VoterConfig | null,
  rules: SafetyRules,
): config is VoterConfig {
  return config !== null && (than === null || rules.compareConfigs(config, than) > 0);
}

function newerOf(a: VoterConfig | null, b: VoterConfig, rules: SafetyRules): VoterConfig {
  return a && !isNewer(b, a, rules) ? a : b;
}

function withVoter(voters: readonly Voter[], { id, storageId }: Voter): readonly Voter[] {
  const isIn = voters.some((voter) => voter.id === id && voter.storageId === storageId);
  return isIn ? voters : sortVoters([...voters, { id, storageId }]);
}

/** This voter's answer to a candidate. `record`: the record that the voter has stored when it sends the answer. */
export function voteOf(
  { self }: VoterState,
  request: RequestVoteMessage,
  denial: Denial | null,
  { epoch, config }: VoterRecord,
  evidence: string,
): VoteMessage {
  const { id, storageId } = self;
  // Only a refusal can bring a newer config: this voter grants no vote to a candidate whose config is older.
  const hasNewerConfig =
    denial !== null && config !== null && compareConfigs(config, request.config) > 0;
  return {
    type: 'vote',
    group: request.group,
    isPreVote: request.isPreVote,
    epoch: request.epoch,
    candidate: request.candidate.instance,
    voter: { id, storageId },
    denial,
    reached: epoch,
    evidence,
    config: hasNewerConfig ? config : null,
  };
}

function ackOf(
  { self }: VoterState,
  heartbeat: HeartbeatMessage,
  { epoch, config, group }: VoterRecord,
  evidence: string,
): AckMessage {
  const { id, storageId } = self;
  return {
    type: 'ack',
    group,
    epoch,
    round: heartbeat.round,
    voter: { id, storageId },
    configEpoch: config?.epoch ?? 0,
    configVersion: config?.version ?? 0,
    evidence,
  };
}

function replyTo(to: string, message: VoteMessage | AckMessage): VoterEffect {
  return { type: 'reply', to, message };
}

function noEffects(voterState: VoterState): VoterStep {
  return { voterState, effects: [] };
}
