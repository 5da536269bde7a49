import { quorum } from '@doyen/core';
import { describe, expect, it } from 'vitest';
import { highestId } from '../../../src/engines/mesh/machine/election/strategy.ts';

const voters = ['a', 'b', 'c'];
const NAME = '1 to 128 bytes of UTF-8 without control characters';
/** Calls quorum() as untyped code would. */
const given = (options: unknown) => () => quorum(options as never);

describe('options of quorum()', () => {
  it('Q0: the order of the initial voters does not matter', () => {
    expect(quorum({ voters: ['c', 'a', 'b'] })).toMatchObject({
      name: 'quorum/oldest-node',
      voters: ['a', 'b', 'c'],
    });
    expect(quorum({ voters, rankBy: highestId() }).name).toBe('quorum/highest-id');
    expect(Object.isFrozen(quorum({ voters }))).toBe(true);
  });

  it.each([
    [undefined, 'options must be an object, got undefined'],
    [null, 'options must be an object, got null'],
    ['a', 'options must be an object, got "a"'],
    [{}, 'voters must be an array of ids, got undefined'],
    [['a', 'b'], 'options must be an object, got an array'],
    [{ voters: 'abc' }, 'voters must be an array of ids, got "abc"'],
    [{ voters: { 0: 'a' } }, 'voters must be an array of ids, got an object'],
    [{ voters: ['a', 7] }, `voters[1] must be ${NAME}, got 7`],
    [{ voters, voter: 'a' }, 'unknown option "voter"'],
    [{ voters, rankBy: 'oldest' }, 'rankBy must be a strategy, such as oldestNode(), got "oldest"'],
    [{ voters, rankBy: null }, 'rankBy must be a strategy, such as oldestNode(), got null'],
    [{ voters, evidence: 5 }, 'evidence must be a function, got 5'],
    [{ voters, compareEvidence: {} }, 'compareEvidence must be a function, got an object'],
    [{ voters, preVote: 1 }, 'preVote must be true or false, got 1'],
    [{ voters, stickyMs: '3000' }, 'stickyMs must be an integer, 100 or more, got "3000"'],
    [{ voters, electionTimeoutMs: 4000 }, 'electionTimeoutMs must be a [min, max] array, got 4000'],
    [
      { voters, electionTimeoutMs: [4000] },
      'electionTimeoutMs must be a [min, max] array, got an array',
    ],
    [
      { voters, removeAfterMs: 'never' },
      'removeAfterMs must be an integer, 0 or more, got "never"',
    ],
  ])('Q0: %o throws TypeError: %s', (options, message) => {
    expect(given(options)).toThrow(TypeError);
    expect(given(options)).toThrow(`quorum(): ${message}`);
  });

  it.each([
    [{ voters: [] }, 'voters.length must be an integer, 1 to 15, got 0'],
    [
      { voters: Array.from({ length: 16 }, (_, at) => `v${at}`) },
      'voters.length must be an integer, 1 to 15, got 16',
    ],
    [{ voters: ['a', ''] }, `voters[1] must be ${NAME}, got ""`],
    [{ voters: ['a', 'b\n'] }, `voters[1] must be ${NAME}, got "b\\n"`],
    [{ voters: ['a', 'é'.repeat(65)] }, `voters[1] must be ${NAME}, got "${'é'.repeat(64)}"`],
    [{ voters: ['a', 'b', 'a'] }, 'voters must be different ids, got a twice'],
    [{ voters, stickyMs: 99 }, 'stickyMs must be an integer, 100 or more, got 99'],
    [{ voters, stickyMs: 1000.5 }, 'stickyMs must be an integer, 100 or more, got 1000.5'],
    [{ voters, stickyMs: Number.NaN }, 'stickyMs must be an integer, 100 or more, got NaN'],
    [
      { voters, stickyMs: Number.POSITIVE_INFINITY },
      'stickyMs must be an integer, 100 or more, got Infinity',
    ],
    [{ voters, heartbeatMs: 0 }, 'heartbeatMs must be an integer, 1 to 1000, got 0'],
    [{ voters, heartbeatMs: 1001 }, 'heartbeatMs must be an integer, 1 to 1000, got 1001'],
    [
      { voters, electionTimeoutMs: [3000, 4000] },
      'electionTimeoutMs[0] must be an integer, 3001 or more, got 3000',
    ],
    [
      { voters, electionTimeoutMs: [4000, 3999] },
      'electionTimeoutMs[1] must be an integer, 4000 or more, got 3999',
    ],
    [{ voters, rankStepMs: -1 }, 'rankStepMs must be an integer, 0 or more, got -1'],
    [{ voters, backoffFactor: 0.9 }, 'backoffFactor must be a number from 1 to 10, got 0.9'],
    [{ voters, maxBackoffMs: 0 }, 'maxBackoffMs must be an integer, 1 or more, got 0'],
    [{ voters, removeAfterMs: -1 }, 'removeAfterMs must be an integer, 0 or more, got -1'],
    [{ voters, minVoters: 0 }, 'minVoters must be an integer, 1 to 15, got 0'],
  ])('Q0: %o throws RangeError: %s', (options, message) => {
    expect(given(options)).toThrow(RangeError);
    expect(given(options)).toThrow(`quorum(): ${message}`);
  });

  it('Q6: the heartbeat interval derives from the sticky window', () => {
    expect(given({ voters, stickyMs: 100 })).not.toThrow();
    expect(given({ voters, removeAfterMs: null, backoffFactor: 1.25 })).not.toThrow();
  });
});
