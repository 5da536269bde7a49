import type {
  HeartbeatMessage,
  VoteMessage,
} from '../../../../../../../src/engines/mesh/machine/election/by-vote/ballot-message.ts';
import {
  isSameVoter,
  type Voter,
} from '../../../../../../../src/engines/mesh/machine/election/by-vote/voter-config.ts';
import type { VoterRecord } from '../../../../../../../src/engines/mesh/machine/election/by-vote/voter-record.ts';
import {
  createVoterState,
  receiveAck,
  receiveConfig,
  receiveHeartbeat,
  receiveRequestVote,
  receiveVote,
  reconfigure,
  recoverVoterState,
  type SafetyRules,
  startCampaign,
  stepDown,
  stored,
  type VoterEffect,
  type VoterState,
  type VoterStep,
} from '../../../../../../../src/engines/mesh/machine/election/by-vote/voter-state.ts';
import { gossipOf, type Packet, packetsOf } from './packet.ts';

/** A voter in the model: the production state plus its disk. */
export interface ModelVoter {
  readonly voterState: VoterState;
  /** What a power failure would leave, or `null` if the voter's record is durable. */
  readonly disk: VoterRecord | null;
}

export type Input =
  /** `isRecent` is whether the candidate's evidence is at least as new as the voter's. */
  | { readonly type: 'receive'; readonly packet: Packet; readonly isRecent: boolean }
  /**
   * An election timeout. Skipping epochs is equivalent to campaigns whose requests were all lost.
   */
  | { readonly type: 'campaign' }
  | { readonly type: 'step-down' }
  | { readonly type: 'reconfigure'; readonly voters: readonly Voter[] }
  | { readonly type: 'stored' }
  /**
   * The pending write reports a failure, or the voter restarts during it. Either way its record is
   * readable from then on, but perhaps not durable.
   */
  | { readonly type: 'fail' }
  /** `isWritten` is whether the pending write reached the disk. */
  | { readonly type: 'crash'; readonly isWritten: boolean };

/** The result of one input. */
export interface Outcome {
  readonly state: ModelVoter;
  readonly sent: readonly Packet[];
  /** The epoch won, or 0. */
  readonly won: number;
}

export function diskOf({ voterState, disk }: ModelVoter): VoterRecord {
  return disk ?? voterState.record;
}

/** Applies an input using the production code. Callers must not deliver packets during a write. */
export function outcomeOf(state: ModelVoter, input: Input, rules: SafetyRules): Outcome {
  if (input.type === 'crash') return crash(state, input.isWritten);
  const { voterState, effects } = stepOf(state.voterState, input, rules);
  const isStored = input.type === 'stored';
  const before = isStored ? state.voterState.record : diskOf(state);
  const sent = effects.flatMap((effect) => sentWith(effect, state.voterState));
  const news = isStored ? [...gossipOf(before), ...heartbeatsOf(voterState)] : [];
  return {
    state: { voterState, disk: voterState.isStoring ? before : isStored ? null : state.disk },
    sent: [...sent, ...news],
    won: wonIn(effects),
  };
}

/**
 * Restarts a voter with a durable record, which rewriting does not change. See `World` for why it
 * keeps its instance name.
 */
function crash({ voterState, disk }: ModelVoter, isWritten: boolean): Outcome {
  const { id, instance } = voterState.self;
  const record = isWritten || !disk ? voterState.record : disk;
  const state = { voterState: createVoterState(id, instance, record), disk: null };
  return { state, sent: isWritten ? gossipOf(record) : [], won: 0 };
}

function stepOf(voterState: VoterState, input: Input, rules: SafetyRules): VoterStep {
  switch (input.type) {
    case 'receive':
      return receive(voterState, input.packet, input.isRecent, rules);
    case 'campaign':
      return startCampaign(voterState, 0);
    case 'step-down':
      return { voterState: stepDown(voterState), effects: [] };
    case 'reconfigure':
      return reconfigure(voterState, { voters: input.voters }, rules);
    case 'stored':
      return stored(voterState, rules);
    case 'fail':
      return {
        voterState: recoverVoterState(voterState.self, voterState.record, rules),
        effects: [],
      };
    case 'crash':
      throw new TypeError('a crash is not a voter transition');
  }
}

function receive(
  voterState: VoterState,
  packet: Packet,
  isRecent: boolean,
  rules: SafetyRules,
): VoterStep {
  switch (packet.type) {
    case 'request-vote':
      return receiveRequestVote(
        voterState,
        packet,
        { leaseDenial: null, isRecent, evidence: '' },
        rules,
      );
    case 'heartbeat':
      return receiveHeartbeat(voterState, packet, '', rules);
    case 'reply':
      return packet.message.type === 'vote'
        ? receiveVote(voterState, packet.message, rules)
        : receiveAck(voterState, packet.message, rules);
    case 'introduce':
      return add(voterState, packet.voter, rules);
    case 'config':
      return receiveConfig(voterState, GROUP, packet.config, rules);
    case 'epoch':
      return receiveVote(voterState, refusalAt(packet.epoch), rules);
  }
}

function add(voterState: VoterState, voter: Voter, rules: SafetyRules): VoterStep {
  const voters = voterState.record.config?.voters ?? [];
  if (voters.some((one) => isSameVoter(one, voter))) return { voterState, effects: [] };
  return reconfigure(voterState, { voters: [...voters, voter] }, rules);
}

/** A late denial from an old campaign, which conveys only the voter's epoch. */
function refusalAt(reached: number): VoteMessage {
  return {
    type: 'vote',
    group: GROUP,
    isPreVote: false,
    epoch: 0,
    candidate: '',
    voter: { id: '', storageId: '' },
    denial: 'epoch',
    reached,
    evidence: '',
    config: null,
  };
}

function sentWith(effect: VoterEffect, { self, record }: VoterState): Packet[] {
  if (effect.type === 'reply') return packetsOf(effect);
  const { config, epoch } = record;
  if (effect.type !== 'solicit' || !config) return [];
  const request = {
    type: 'request-vote',
    group: GROUP,
    isPreVote: false,
    epoch,
    candidate: self,
  } as const;
  return [{ ...request, config, evidence: '', permit: null }];
}

/** Heartbeats with and without the config, which the leader omits once acknowledged. */
function heartbeatsOf({ role, isStoring, self, record }: VoterState): HeartbeatMessage[] {
  const { config, epoch } = record;
  if (role !== 'leader' || isStoring || !config) return [];
  const heartbeat = {
    type: 'heartbeat',
    group: GROUP,
    epoch,
    leader: self,
    round: 0,
  } as const;
  return [
    { ...heartbeat, config },
    { ...heartbeat, config: null },
  ];
}

function wonIn(effects: readonly VoterEffect[]): number {
  for (const effect of effects) if (effect.type === 'won') return effect.epoch;
  return 0;
}

/** The model has a single voter group. */
export const GROUP = 'group';
