import type {
  HeartbeatMessage,
  RequestVoteMessage,
} from '../../../../../../../src/engines/mesh/machine/election/by-vote/ballot-message.ts';
import type {
  Voter,
  VoterConfig,
} from '../../../../../../../src/engines/mesh/machine/election/by-vote/voter-config.ts';
import type { VoterRecord } from '../../../../../../../src/engines/mesh/machine/election/by-vote/voter-record.ts';
import type { VoterEffect } from '../../../../../../../src/engines/mesh/machine/election/by-vote/voter-state.ts';

export type Reply = Extract<VoterEffect, { type: 'reply' }>;

/**
 * A message in flight. `config` and `epoch` are gossip: they abstract every message that carries
 * that information, and any voter may receive them.
 */
export type Packet =
  | RequestVoteMessage
  | HeartbeatMessage
  | Reply
  /** Announces a voter with new storage, which the leader may add. */
  | { readonly type: 'introduce'; readonly voter: Voter }
  | { readonly type: 'config'; readonly config: VoterConfig }
  | { readonly type: 'epoch'; readonly epoch: number };

/** Returns the gossip that a voter with this record can send. */
export function gossipOf({ epoch, config }: Pick<VoterRecord, 'epoch' | 'config'>): Packet[] {
  const packets: Packet[] = [];
  if (epoch > 0) packets.push({ type: 'epoch', epoch });
  if (config) packets.push({ type: 'config', config });
  return packets;
}

/** Converts a reply to packets. A denial is reduced to its epoch and config. */
export function packetsOf(reply: Reply): Packet[] {
  const { message } = reply;
  if (message.type === 'ack') return [reply, { type: 'epoch', epoch: message.epoch }];
  const { denial, reached, config } = message;
  return [...(denial === null ? [reply] : []), ...gossipOf({ epoch: reached, config })];
}
