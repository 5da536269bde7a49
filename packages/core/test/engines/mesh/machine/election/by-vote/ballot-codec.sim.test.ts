import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  BATCH,
  SCHEDULES,
} from '../../../../../../../../test-support/fault-schedules/schedule-count.ts';
import {
  decodeBallot,
  encodeBallot,
  MAX_EVIDENCE_BYTES,
} from '../../../../../../src/engines/mesh/machine/election/by-vote/ballot-codec.ts';
import type {
  BallotMessage,
  IntroduceMessage,
  RequestVoteMessage,
} from '../../../../../../src/engines/mesh/machine/election/by-vote/ballot-message.ts';
import { MAX_VOTERS } from '../../../../../../src/engines/mesh/machine/election/by-vote/voter-config.ts';
import { CodecError } from '../../../../../../src/engines/mesh/machine/wire/fields.ts';
import { MAX_BALLOT_BYTES } from '../../../../../../src/engines/mesh/machine/wire/message.ts';
import { between, seededRandom } from '../../../../../../src/testing/simulator/sim-random.ts';
import { ballots } from './voter-arbitraries.ts';

const long = (text: string) => text.padEnd(128, 'x');
const voters = Array.from({ length: MAX_VOTERS }, (_, index) => ({
  id: long(String.fromCharCode(97 + index)),
  storageId: long('storage'),
}));
/** The largest valid RequestVote. */
const request: RequestVoteMessage = {
  type: 'request-vote',
  group: long('group'),
  isPreVote: false,
  epoch: 2 ** 53 - 2 ** 32,
  candidate: { id: long('a'), storageId: long('storage'), instance: long('instance') },
  config: { epoch: 2 ** 53 - 2 ** 32, version: 2 ** 32, voters },
  evidence: `"${'e'.repeat(MAX_EVIDENCE_BYTES - 2)}"`,
  permit: { epoch: 2 ** 53 - 2 ** 32, instance: long('instance') },
};
const introduce: IntroduceMessage = {
  type: 'introduce',
  voter: { id: 'b', storageId: 's' },
  founders: ['a', 'b', 'c'],
  wantsAnswer: true,
};

const isRefused = (message: BallotMessage) =>
  expect(() => decodeBallot(encodeBallot(message))).toThrow(CodecError);
const requestOf = (some: RequestVoteMessage['config']['voters']): RequestVoteMessage => ({
  ...request,
  config: { ...request.config, voters: some },
});

describe('ballot codec', () => {
  it('M11: round-trips every voter message', async () => {
    const seen = new Set<string>();
    await fc.assert(
      fc.property(ballots, (message) => {
        seen.add(message.type);
        expect(decodeBallot(encodeBallot(message))).toEqual(message);
      }),
      { numRuns: 1000, seed: 1 },
    );
    expect(seen.size).toBe(6);
  });

  it('M11: the largest voter message fits the size limit', () => {
    const bytes = encodeBallot(request);
    expect(bytes.length).toBeLessThan(MAX_BALLOT_BYTES);
    expect(decodeBallot(bytes)).toEqual(request);
    const padded = new Uint8Array(MAX_BALLOT_BYTES + 1);
    padded.set(bytes);
    expect(() => decodeBallot(padded)).toThrow(`message exceeds ${MAX_BALLOT_BYTES} bytes`);
  });

  it('M11, M11c: rejects a truncated voter message, and skips trailing bytes', async () => {
    for (const message of await fc.sample(ballots, { numRuns: 30, seed: 2 })) {
      const whole = encodeBallot(message);
      for (let length = 0; length < whole.length; length++) {
        expect(() => decodeBallot(whole.subarray(0, length))).toThrow(CodecError);
      }
      expect(decodeBallot(Uint8Array.of(...whole, 7, 7))).toEqual(message);
    }
  });

  it('M11: rejects out-of-range fields', () => {
    isRefused({ ...request, epoch: 2 ** 53 - 2 ** 32 + 1 });
    isRefused({ ...request, group: `${long('group')}x` });
    isRefused({ ...request, candidate: { ...request.candidate, id: '' } });
    isRefused({ ...request, candidate: { ...request.candidate, storageId: '' } });
    isRefused({ ...request, candidate: { ...request.candidate, instance: '' } });
    isRefused({ ...request, config: { ...request.config, version: 2 ** 32 + 1 } });
    isRefused({ ...request, evidence: `${request.evidence} ` });
    isRefused({ ...request, evidence: '{' });
    isRefused({ ...introduce, founders: Array.from({ length: 16 }, (_, at) => `n${at + 10}`) });
    expect(() => decodeBallot(Uint8Array.of(2, 4, 0, 1))).toThrow('version');
    expect(() => decodeBallot(Uint8Array.of(1, 7, 0, 1))).toThrow(CodecError);
    const huge = [255, 255, 255, 255, 255, 255, 255, 15];
    for (let type = 0; type < 7; type++) {
      expect(() => decodeBallot(Uint8Array.of(1, type, ...huge))).toThrow(CodecError);
    }
  });

  it('Q8: rejects unsorted, duplicate, empty and oversized voter lists', () => {
    const [a, b] = [
      { id: 'a', storageId: 's' },
      { id: 'b', storageId: 's' },
    ];
    expect(decodeBallot(encodeBallot(requestOf([a, b])))).toEqual(requestOf([a, b]));
    isRefused(requestOf([b, a]));
    isRefused(requestOf([a, a]));
    isRefused(requestOf([a, { ...a, storageId: 't' }]));
    isRefused(requestOf([]));
    isRefused(requestOf([...voters, { id: 'z', storageId: 's' }]));
    isRefused({ ...introduce, founders: ['b', 'a'] });
    isRefused({ ...introduce, founders: ['a', 'a'] });
  });

  it('M11: mutated bytes either decode without growing or throw CodecError', async () => {
    const random = seededRandom(1 + BATCH, 0);
    const wholes = (await fc.sample(ballots, { numRuns: 200, seed: 3 })).map(encodeBallot);
    let taken = 0;
    for (let round = 0; round < 20_000 * SCHEDULES; round++) {
      const whole = wholes[round % wholes.length] ?? new Uint8Array();
      taken += Number(isTaken(mutated(whole, random)));
    }
    expect(taken).toBeGreaterThan(1000);
    expect(taken).toBeLessThan(18_000 * SCHEDULES);
  });
});

function isTaken(bytes: Uint8Array): boolean {
  let message: BallotMessage;
  try {
    message = decodeBallot(bytes);
  } catch (error) {
    if (!(error instanceof CodecError)) throw error;
    return false;
  }
  // The re-encoded size bounds how much data the message holds.
  if (encodeBallot(message).length > bytes.length) throw new Error('grown');
  return true;
}

/** Applies one to three mutations: replace, insert or delete a byte, or truncate. */
function mutated(whole: Uint8Array, random: () => number): Uint8Array {
  let bytes = whole;
  for (let left = between(random, [1, 3]); left > 0; left--) {
    const at = between(random, [0, bytes.length]);
    const value = random() < 0.3 ? 255 : between(random, [0, 255]);
    const kind = between(random, [0, 9]);
    const head = bytes.subarray(0, at);
    const tail = bytes.subarray(kind === 1 ? at : at + 1);
    bytes = kind === 0 ? head : joined(head, kind === 2 ? [] : [value], tail);
  }
  return bytes;
}

function joined(head: Uint8Array, middle: readonly number[], tail: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(head.length + middle.length + tail.length);
  bytes.set(head);
  bytes.set(middle, head.length);
  bytes.set(tail, head.length + middle.length);
  return bytes;
}
