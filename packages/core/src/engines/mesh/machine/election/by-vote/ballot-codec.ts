import { MAX_EPOCH } from '../../../../../base/epoch.ts';
import {
  CodecError,
  type Field,
  fields,
  flag,
  fromBytes,
  json,
  list,
  messages,
  oneOf,
  text,
  toBytes,
  uint,
} from '../../wire/fields.ts';
import { MAX_BALLOT_BYTES, MAX_NAME_BYTES, name } from '../../wire/message.ts';
import { compareText } from '../../wire/record.ts';
import type { BallotMessage, Denial, Permit } from './ballot-message.ts';
import {
  MAX_VOTERS,
  sortVoters,
  type Voter,
  type VoterConfig,
  voterListsOf,
} from './voter-config.ts';
import type { CandidateId } from './voter-record.ts';

/** Encodes a voter message. See docs/internals/PROTOCOL.md for the layout. */
export const encodeBallot = (message: BallotMessage): Uint8Array => toBytes(MESSAGE, message);

/** Decodes one voter message, or throws `CodecError`. */
export function decodeBallot(bytes: Uint8Array): BallotMessage {
  if (bytes.length > MAX_BALLOT_BYTES) {
    throw new CodecError(`message exceeds ${MAX_BALLOT_BYTES} bytes`);
  }
  return fromBytes(MESSAGE, bytes);
}

/**
 * Voter messages are versioned separately, so a node can follow a leader whose ballots it cannot
 * read.
 */
const VERSION = 1;

/** Enough for a log position or a few counters. Evidence never contains the state itself. */
export const MAX_EVIDENCE_BYTES = 512;

/** Each reconfiguration increments the version. */
export const MAX_CONFIG_VERSION = 2 ** 32;

export const epoch = /* @__PURE__ */ uint(MAX_EPOCH);
const configVersion = /* @__PURE__ */ uint(MAX_CONFIG_VERSION);
const voter = /* @__PURE__ */ fields<Voter>({ id: name, storageId: name });
export const candidateId = /* @__PURE__ */ fields<CandidateId>({
  id: name,
  storageId: name,
  instance: name,
});

/** A config in which each returning id is listed as a voter with an empty storage id. */
const flatConfig = /* @__PURE__ */ fields<Omit<VoterConfig, 'returning'>>({
  epoch,
  version: configVersion,
  voters: inOrder(
    list(fields<Voter>({ id: name, storageId: text(MAX_NAME_BYTES) }), MAX_VOTERS),
    ({ id }) => id,
  ),
});

export const config: Field<VoterConfig> = {
  write: ({ returning, ...rest }) => {
    if (!returning) {
      flatConfig.write(rest);
      return;
    }
    const vacant = returning.map((id) => ({ id, storageId: '' }));
    flatConfig.write({ ...rest, voters: sortVoters([...rest.voters, ...vacant]) });
  },
  read: () => {
    const flat = flatConfig.read();
    const voters = flat.voters.filter(({ storageId }) => storageId !== '');
    if (voters.length === 0) throw new CodecError('the voter list is empty');
    const returning = flat.voters.flatMap(({ id, storageId }) => (storageId === '' ? id : []));
    return { ...flat, ...voterListsOf(voters, returning) };
  },
};

/** The id assigned at bootstrap, or '' before it. */
const group = /* @__PURE__ */ text(MAX_NAME_BYTES);
const count = /* @__PURE__ */ uint();
const evidence = /* @__PURE__ */ json(MAX_EVIDENCE_BYTES);
const denial = /* @__PURE__ */ oneOf<Denial>([
  'epoch',
  'voted',
  'sticky',
  'silent',
  'evidence',
  'config',
  'not-a-voter',
]);

/** Append only: a type's position is its wire tag. */
const MESSAGE = /* @__PURE__ */ messages<BallotMessage>(VERSION, {
  'request-vote': {
    group,
    isPreVote: flag,
    epoch,
    candidate: candidateId,
    config,
    evidence,
    permit: optional(fields<Permit>({ epoch, instance: name })),
  },
  vote: {
    group,
    isPreVote: flag,
    epoch,
    candidate: name,
    voter,
    denial: optional(denial),
    reached: epoch,
    evidence,
    config: optional(config),
  },
  heartbeat: {
    group,
    epoch,
    leader: candidateId,
    round: count,
    config: optional(config),
  },
  ack: { group, epoch, round: count, voter, configEpoch: epoch, configVersion, evidence },
  introduce: {
    voter,
    founders: inOrder(list(name, MAX_VOTERS), (id) => id),
    wantsAnswer: flag,
  },
  config: { group, voter, config, isComplete: flag, wantsAnswer: flag },
});

export function optional<T>(field: Field<T>): Field<T | null> {
  return {
    write: (value) => {
      flag.write(value !== null);
      if (value !== null) field.write(value);
    },
    read: () => (flag.read() ? field.read() : null),
  };
}

/** Requires strictly ascending ids, because a voter listed twice would count twice (Q8). */
function inOrder<T>(field: Field<readonly T[]>, idOf: (value: T) => string): Field<readonly T[]> {
  return {
    write: field.write,
    read: () => {
      const values = field.read();
      const isSorted = values.every((value, index) => {
        const before = values[index - 1];
        return before === undefined || compareText(idOf(before), idOf(value)) < 0;
      });
      if (!isSorted) throw new CodecError('the voter list is unsorted or has duplicates');

      return values;
    },
  };
}
