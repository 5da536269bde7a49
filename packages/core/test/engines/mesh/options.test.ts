import { describe, expect, it } from 'vitest';
import { DEFAULTS, resolveOptions } from '../../../src/engines/mesh/options.ts';
import { highestId, type JoinOptions, join, memory } from '../../../src/index.ts';

const given = { cluster: 'c', transport: memory() };

describe('invalid options', () => {
  it.each<[unknown, typeof TypeError, string]>([
    [undefined, TypeError, 'options must be an object, got undefined'],
    [['c'], TypeError, 'options must be an object, got an array'],
    [
      { transport: memory() },
      TypeError,
      'cluster must be 1 to 128 bytes of UTF-8 without control characters, got undefined',
    ],
    [
      { ...given, cluster: 7 },
      TypeError,
      'cluster must be 1 to 128 bytes of UTF-8 without control characters, got 7',
    ],
    [
      { cluster: 'c', transport: 5 },
      TypeError,
      'transport must be an object with start, send, close, got 5',
    ],
    [
      { ...given, cluster: '' },
      RangeError,
      'cluster must be 1 to 128 bytes of UTF-8 without control characters, got ""',
    ],
    [
      { ...given, id: 'a\u0007b' },
      RangeError,
      'id must be 1 to 128 bytes of UTF-8 without control characters, got "a\\u0007b"',
    ],
    [
      { ...given, id: '\ud800' },
      RangeError,
      // UTF-8 cannot encode a lone surrogate, so distinct ids would collide on the wire.
      'id must be 1 to 128 bytes of UTF-8 without control characters, got "\\ud800"',
    ],
    [
      { cluster: 'c', transport: {} },
      TypeError,
      'transport must be an object with start, send, close, got an object',
    ],
    [
      { ...given, election: 'oldest' },
      TypeError,
      'election must be quorum(), or a strategy: { name of 1 to 64 bytes, compare }, got "oldest"',
    ],
    [
      { ...given, election: { ...highestId(), name: 'x'.repeat(125) } },
      TypeError,
      'election must be quorum(), or a strategy: { name of 1 to 64 bytes, compare }, got an object',
    ],
    [
      { ...given, election: { compare: () => 0 } },
      TypeError,
      'election must be quorum(), or a strategy: { name of 1 to 64 bytes, compare }, got an object',
    ],
    [{ ...given, detection: 5 }, TypeError, 'detection must be an object, got 5'],
    [{ ...given, detection: null }, TypeError, 'detection must be an object, got null'],
    [{ ...given, preferVisible: null }, TypeError, 'preferVisible must be an object, got null'],
    [{ ...given, joinGrace: 5 }, TypeError, 'unknown option "joinGrace"'],
    [
      { ...given, joinGraceMs: '5' },
      TypeError,
      'joinGraceMs must be an integer, 0 or more, got "5"',
    ],
    [
      { ...given, joinGraceMs: -1 },
      RangeError,
      'joinGraceMs must be an integer, 0 or more, got -1',
    ],
    [{ ...given, startedAt: 1.5 }, RangeError, 'startedAt must be an integer, 0 or more, got 1.5'],
    [
      { ...given, detection: { suspicionMs: 0 } },
      RangeError,
      'detection.suspicionMs must be an integer, 1 or more, got 0',
    ],
    [{ ...given, detection: { suspicion: 1 } }, TypeError, 'unknown option "detection.suspicion"'],
    [
      { ...given, detection: { suspicionMs: 3000, minLeaderSuspicionMs: 4000 } },
      RangeError,
      'detection.minLeaderSuspicionMs must be at most detection.suspicionMs (3000), got 4000',
    ],
    [
      { ...given, detection: { heartbeatIntervalMs: 5000 } },
      RangeError,
      'detection.heartbeatIntervalMs must be at most detection.minLeaderSuspicionMs (2000), got 5000',
    ],
    [{ ...given, minEpoch: 5 }, TypeError, 'minEpoch must be a function, got 5'],
    [{ ...given, meta: Symbol('x') }, TypeError, 'meta must be JSON, got Symbol(x)'],
    [
      { ...given, meta: 'x'.repeat(1023) },
      RangeError,
      'meta must be at most 1024 bytes of JSON, got 1025',
    ],
    [{ ...given, signal: {} }, TypeError, 'signal must be an AbortSignal, got an object'],
  ])('%j are rejected with the expected and the actual value', async (options, type, message) => {
    const error = await join(options as JoinOptions).catch((reason: unknown) => reason);
    expect([(error as Error).constructor, (error as Error).message]).toEqual([
      type,
      expect.stringContaining(message),
    ]);
  });
});

describe('valid options', () => {
  it('are merged with the defaults', () => {
    const { detection, joinGraceMs, election } = resolveOptions(given);
    expect({ detection, joinGraceMs }).toEqual(DEFAULTS);
    expect(election.name).toBe('oldest-node');
  });

  it('keep the objects that they were given', () => {
    const election = highestId();
    const resolved = resolveOptions({ ...given, election });
    expect([resolved.transport, resolved.election]).toEqual([given.transport, election]);
  });

  it('cap the default minLeaderSuspicionMs at suspicionMs', () => {
    const detection = { heartbeatIntervalMs: 100, suspicionMs: 1500 };
    expect(resolveOptions({ ...given, detection }).detection.minLeaderSuspicionMs).toBe(1500);
  });

  it('treat undefined as omitted', () => {
    const options = { ...given, id: undefined, signal: undefined } as unknown as JoinOptions;
    expect(resolveOptions(options).joinGraceMs).toBe(3000);
  });
});

it('the defaults are frozen', () => {
  expect([Object.isFrozen(DEFAULTS), Object.isFrozen(DEFAULTS.detection)]).toEqual([true, true]);
});
