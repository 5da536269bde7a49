import { compareConfigs } from '../../../../../../../src/engines/mesh/machine/election/by-vote/voter-config.ts';
import type {
  CandidateId,
  VoterRecord,
} from '../../../../../../../src/engines/mesh/machine/election/by-vote/voter-record.ts';

/** Returns the storage invariant that a write violates, or `null` (Q1, Q3). */
export function violationOf(before: VoterRecord, after: VoterRecord): string | null {
  if (after.epoch < before.epoch) return `disk: epoch ${before.epoch}, then ${after.epoch}`;
  const isTaken = after.epoch === before.epoch && before.votedFor !== null;
  if (isTaken && !isSame(before.votedFor, after.votedFor)) {
    return `disk: two votes in epoch ${after.epoch}`;
  }
  if (!before.config || (after.config && compareConfigs(after.config, before.config) >= 0)) {
    return null;
  }
  return 'disk: a config, then an older one';
}

function isSame(a: CandidateId | null, b: CandidateId | null): boolean {
  return a?.storageId === b?.storageId && a?.instance === b?.instance;
}
