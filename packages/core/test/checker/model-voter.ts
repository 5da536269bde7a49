import type {
  HeartbeatMessage,
  VoteMessage,
} from '../../src/machine/election/by-vote/ballot-message.ts';
import { isSameVoter, type Voter } from '../../src/machine/election/by-vote/voter-config.ts';
import type { VoterRecord } from '../../src/machine/election/by-vote/voter-record.ts';
import {
  createVoterState,
  receiveAck,
  receiveConfig,
  receiveHeartbeat,
  receiveRequestVote,
  receiveVote,
  reconfigure,
  type SafetyRules,
  startCampaign,
  stepDown,
  stored,
  type VoterEffect,
  type VoterState,
  type VoterStep,
} from '../../src/machine/election/by-vote/voter-state.ts';
import { hearsayOf, type Packet, packetsOf } from './packet.ts';

/** One voter of the checked world: the shipped ballot, and its disk. */
export interface ModelVoter {
  readonly voterState: VoterState;
  /** What the disk holds while the ballot's record is being written; `null` at other times. */
  readonly disk: VoterRecord | null;
}

export type Input =
  /** `isRecent`: the evidence of whoever asks is as recent as the voter's. */
  | { readonly type: 'hear'; readonly packet: Packet; readonly isRecent: boolean }
  /** Its time is up. Epochs that it leaps over are as good as those in which it stood unheard. */
  | { readonly type: 'campaign' }
  | { readonly type: 'stand-down' }
  | { readonly type: 'reconfigure'; readonly voters: readonly Voter[] }
  | { readonly type: 'stored' }
  /** `isWritten`: what was being written has reached the disk. */
  | { readonly type: 'crash'; readonly isWritten: boolean };

/** What comes of one input. */
export interface Outcome {
  readonly state: ModelVoter;
  readonly sent: readonly Packet[];
  /** The epoch that it has won; 0 for none. */
  readonly won: number;
}

export function diskOf({ voterState, disk }: ModelVoter): VoterRecord {
  return disk ?? voterState.record;
}

/** The shipped functions at work. While a record is being written nothing is heard: that waits. */
export function outcomeOf(state: ModelVoter, input: Input, rules: SafetyRules): Outcome {
  if (input.type === 'crash') return crash(state, input.isWritten);
  const { voterState, effects } = stepOf(state.voterState, input, rules);
  const isOver = input.type === 'stored';
  const before = isOver ? state.voterState.record : diskOf(state);
  const sent = effects.flatMap((effect) => sentWith(effect, state.voterState));
  const news = isOver ? [...hearsayOf(before), ...beatsOf(voterState)] : [];
  return {
    state: { voterState, disk: voterState.isStoring ? before : null },
    sent: [...sent, ...news],
    won: wonIn(effects),
  };
}

/** A new instance starts; the world says why it keeps the name of the old one. */
function crash({ voterState, disk }: ModelVoter, isWritten: boolean): Outcome {
  const { id, instance } = voterState.self;
  const record = isWritten || !disk ? voterState.record : disk;
  const state = { voterState: createVoterState(id, instance, record), disk: null };
  return { state, sent: isWritten ? hearsayOf(record) : [], won: 0 };
}

function stepOf(voterState: VoterState, input: Input, rules: SafetyRules): VoterStep {
  switch (input.type) {
    case 'hear':
      return hear(voterState, input.packet, input.isRecent, rules);
    case 'campaign':
      return startCampaign(voterState, 0);
    case 'stand-down':
      return { voterState: stepDown(voterState), effects: [] };
    case 'reconfigure':
      return reconfigure(voterState, input.voters, rules);
    case 'stored':
      return stored(voterState, rules);
    case 'crash':
      throw new TypeError('a crash is no step of a ballot');
  }
}

function hear(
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
  return reconfigure(voterState, [...voters, voter], rules);
}

/** The late answer to some older candidacy, which says no more than how far the voter is. */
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
  const question = {
    type: 'request-vote',
    group: GROUP,
    isPreVote: false,
    epoch,
    candidate: self,
  } as const;
  return [{ ...question, config, evidence: '', permit: null }];
}

/** With its config, and without: whoever has acknowledged it is not told again. */
function beatsOf({ role, isStoring, self, record }: VoterState): HeartbeatMessage[] {
  const { config, epoch } = record;
  if (role !== 'leader' || isStoring || !config) return [];
  const beat = {
    type: 'heartbeat',
    group: GROUP,
    epoch,
    leader: self,
    round: 0,
  } as const;
  return [
    { ...beat, config },
    { ...beat, config: null },
  ];
}

function wonIn(effects: readonly VoterEffect[]): number {
  for (const effect of effects) if (effect.type === 'won') return effect.epoch;
  return 0;
}

/** Name of the one founding. */
export const GROUP = 'group';
