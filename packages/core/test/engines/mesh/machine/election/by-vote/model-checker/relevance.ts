import {
  isSameVoter,
  type Voter,
  type VoterConfig,
} from '../../../../../../../src/engines/mesh/machine/election/by-vote/voter-config.ts';
import type { SafetyRules } from '../../../../../../../src/engines/mesh/machine/election/by-vote/voter-state.ts';
import type { ModelVoter } from './model-voter.ts';
import type { Packet, Reply } from './packet.ts';

/**
 * Whether a packet can still affect a voter. Stored epochs and configs only increase, so a packet
 * that is irrelevant to every voter stays irrelevant and can be pruned.
 */
export function isRelevant(packet: Packet, state: ModelVoter, rules: SafetyRules): boolean {
  const { voterState, disk } = state;
  const records = disk ? [disk, voterState.record] : [voterState.record];
  const isNews = (config: VoterConfig) =>
    records.some((record) => !record.config || rules.compareConfigs(config, record.config) > 0);
  switch (packet.type) {
    case 'introduce':
      return true;
    case 'epoch':
      return records.some(({ epoch }) => epoch < packet.epoch);
    case 'config':
      return isNews(packet.config);
    case 'heartbeat':
      // Unless the config is newer, this is equivalent to the heartbeat without a config.
      if (packet.config) return isNews(packet.config);
      return !rules.countsOwnEpoch || records.some(({ epoch }) => epoch <= packet.epoch);
    case 'reply':
      return isAwaited(packet, state, rules);
    case 'request-vote': {
      const { config, candidate, epoch } = packet;
      const isMember = rules.hasVoter(config, candidate) && rules.hasVoter(config, voterState.self);
      const isOpen = ({ votedFor }: { votedFor: Voter | null }) =>
        votedFor === null || !rules.votesOnce || isSameVoter(votedFor, candidate);
      const isTimely = records.some(
        (record) => record.epoch < epoch || (record.epoch === epoch && isOpen(record)),
      );
      return isMember && isTimely;
    }
  }
}

/**
 * A vote counts once during its campaign, and an acknowledgment once while its config is current.
 */
function isAwaited(
  { to, message }: Reply,
  { voterState }: ModelVoter,
  rules: SafetyRules,
): boolean {
  const { self, role, record, grants, holders } = voterState;
  const { config, epoch } = record;
  const isIn = (voters: readonly Voter[]) => voters.some((one) => isSameVoter(one, message.voter));
  if (to !== self.instance || !config) return false;
  if (message.type === 'vote') {
    return role === 'candidate' && message.epoch === epoch && !isIn(grants);
  }
  const isCounted = message.epoch === epoch || !rules.countsOwnEpoch;
  const isCurrent =
    message.configEpoch === config.epoch && message.configVersion === config.version;
  return role === 'leader' && isCounted && isCurrent && !isIn(holders);
}
