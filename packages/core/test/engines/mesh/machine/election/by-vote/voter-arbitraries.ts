import * as fc from 'fast-check';
import { MAX_EPOCH } from '../../../../../../src/base/epoch.ts';
import {
  MAX_CONFIG_VERSION,
  MAX_EVIDENCE_BYTES,
} from '../../../../../../src/engines/mesh/machine/election/by-vote/ballot-codec.ts';
import type {
  BallotMessage,
  Denial,
} from '../../../../../../src/engines/mesh/machine/election/by-vote/ballot-message.ts';
import {
  MAX_VOTERS,
  sortVoters,
} from '../../../../../../src/engines/mesh/machine/election/by-vote/voter-config.ts';
import type { VoterRecord } from '../../../../../../src/engines/mesh/machine/election/by-vote/voter-record.ts';
import { MAX_NAME_BYTES } from '../../../../../../src/engines/mesh/machine/wire/message.ts';
import { compareText } from '../../../../../../src/engines/mesh/machine/wire/record.ts';

const byteLength = (text: string) => new TextEncoder().encode(text).length;

export const name = fc.oneof(
  fc
    .string({ minLength: 1, maxLength: 40, unit: 'grapheme' })
    .filter((text) => byteLength(text) <= MAX_NAME_BYTES),
  fc.constantFrom('é'.repeat(MAX_NAME_BYTES / 2), '\ufeffmarked', 'x'.repeat(MAX_NAME_BYTES)),
);
const group = fc.oneof(fc.constant(''), name);
const epoch = fc.oneof(fc.nat(3), fc.integer({ min: 0, max: MAX_EPOCH }));
const version = fc.integer({ min: 0, max: MAX_CONFIG_VERSION });
const voter = fc.record({ id: name, storageId: name });
const candidateId = fc.record({ id: name, storageId: name, instance: name });
const config = fc.record({
  epoch,
  version,
  voters: fc
    .uniqueArray(voter, { minLength: 1, maxLength: MAX_VOTERS, selector: ({ id }) => id })
    .map(sortVoters),
});
const evidence = fc.oneof(
  fc.constant(''),
  fc.json({ maxDepth: 1 }).filter((text) => byteLength(text) <= MAX_EVIDENCE_BYTES),
);
/** A `Record`, so that a missing denial is a compile error. */
const denials: Record<Denial, true> = {
  epoch: true,
  voted: true,
  sticky: true,
  silent: true,
  evidence: true,
  config: true,
  'not-a-voter': true,
};
const denial = fc.constantFrom(...(Object.keys(denials) as Denial[]));
const of = <T extends BallotMessage['type']>(type: T) => fc.constant(type);

const byType: {
  [T in BallotMessage['type']]: fc.Arbitrary<Extract<BallotMessage, { type: T }>>;
} = {
  'request-vote': fc.record({
    type: of('request-vote'),
    group,
    isPreVote: fc.boolean(),
    epoch,
    candidate: candidateId,
    config,
    evidence,
    permit: fc.option(fc.record({ epoch, instance: name })),
  }),
  vote: fc.record({
    type: of('vote'),
    group,
    isPreVote: fc.boolean(),
    epoch,
    candidate: name,
    voter,
    denial: fc.option(denial, { freq: 3 }),
    reached: epoch,
    evidence,
    config: fc.option(config),
  }),
  heartbeat: fc.record({
    type: of('heartbeat'),
    group,
    epoch,
    leader: candidateId,
    round: fc.maxSafeNat(),
    config: fc.option(config),
  }),
  ack: fc.record({
    type: of('ack'),
    group,
    epoch,
    round: fc.maxSafeNat(),
    voter,
    configEpoch: epoch,
    configVersion: version,
    evidence,
  }),
  introduce: fc.record({
    type: of('introduce'),
    voter,
    founders: fc
      .uniqueArray(name, { maxLength: MAX_VOTERS })
      .map((ids) => [...ids].sort(compareText)),
    wantsAnswer: fc.boolean(),
  }),
  config: fc.record({
    type: of('config'),
    group,
    voter,
    config,
    isComplete: fc.boolean(),
    wantsAnswer: fc.boolean(),
  }),
};

/** Well-formed messages of every type. */
export const ballots: fc.Arbitrary<BallotMessage> = fc.oneof(...Object.values(byType));

export const voterRecords: fc.Arbitrary<VoterRecord> = fc.record({
  group,
  storageId: name,
  epoch,
  votedFor: fc.option(candidateId),
  config: fc.option(config),
});
