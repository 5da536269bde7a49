import { DoyenError } from '@doyen/core';
import { describe, expect, it } from 'vitest';
import { Recorder } from '../../core/src/testing/contracts/recorder.ts';
import { createSecret, type WebRtcOptions, webrtc } from '../src/index.ts';

const signaling = 'ws://127.0.0.1:9/v1';

const SECRET = 'secret must be 32 random bytes from createSecret()';
const PHRASE = 'correct-horse-battery-staple-and-many-words';

describe('options', () => {
  it.each<readonly [unknown, ErrorConstructor, string]>([
    [undefined, TypeError, 'options must be an object, got undefined'],
    [{}, TypeError, 'signaling must be a ws: or wss: address, got undefined'],
    [
      { signaling: 'http://x' },
      RangeError,
      'signaling must be a ws: or wss: address, got "http://x"',
    ],
    [{ signaling: 'signal' }, RangeError, 'signaling must be a ws: or wss: address, got "signal"'],
    [{ signaling, token: 'secret' }, TypeError, 'token must be a function, got "secret"'],
    [
      { signaling, iceServers: [{}] },
      TypeError,
      'iceServers must be an array of { urls } or a function, got an array',
    ],
    [
      { signaling, iceTransportPolicy: 'turn' },
      RangeError,
      `iceTransportPolicy must be 'all' or 'relay', got "turn"`,
    ],
    [
      {
        signaling,
        secret: 'none',
        iceTransportPolicy: 'relay',
        iceServers: [{ urls: ['stun:stun.example'] }],
      },
      RangeError,
      "iceTransportPolicy 'relay' needs a turn: or turns: address in iceServers",
    ],
    [{ signaling, maxLinks: 0 }, RangeError, 'maxLinks must be a positive integer, got 0'],
    [{ signaling, maxLinks: '1' }, TypeError, 'maxLinks must be a positive integer, got "1"'],
    [
      { signaling, rtc: {} },
      TypeError,
      'rtc must be { RTCPeerConnection, RTCSessionDescription, RTCIceCandidate }, got an object',
    ],
    [{ signaling, WebSocket: {} }, TypeError, 'WebSocket must be a class, got an object'],
    [{ signaling, secret: 7 }, TypeError, `${SECRET}, got 7`],
    [
      { signaling, secret: 'hunter2' },
      RangeError,
      `${SECRET}, got a malformed string of 7 characters. If it came from a link, the link was truncated: ask for it again.`,
    ],
    [
      { signaling, secret: '3f'.repeat(32) },
      RangeError,
      'got hex or base64. To make one, run: node',
    ],
    [{ signaling, secret: `${'aB+/'.repeat(10)}aB0=` }, RangeError, 'got hex or base64'],
    [{ signaling, secret: PHRASE }, RangeError, `${SECRET}, got a guessable string`],
    [
      { signaling, secret: 'aB'.repeat(22).slice(1) },
      RangeError,
      `${SECRET}, got a guessable string`,
    ],
    [{ signaling, signalling: 1 }, TypeError, 'unknown option "signalling"'],
  ])('W7: rejects the invalid options %j by name', (options, type, message) => {
    expect(refusalOf(() => webrtc(options as WebRtcOptions))).toEqual([
      type,
      expect.stringContaining(message),
    ]);
  });

  it('W6: accepts every secret from createSecret()', () => {
    for (let count = 0; count < 1_000; count += 1) webrtc({ signaling, secret: createSecret() });
  });

  it('W7: suggests the rtc option when the platform lacks the API', () => {
    const transport = webrtc({ secret: 'none', signaling });
    const { signal } = new AbortController();
    const start = () =>
      transport.start(new Recorder(), { cluster: 'c', id: 'a', instance: 'a', signal });
    expect(start).toThrow(DoyenError);
    expect(start).toThrow(expect.objectContaining({ code: 'unsupported' }));
    expect(start).toThrow('rtc option');
  });
});

/** Returns the class and message of the thrown error. */
function refusalOf(act: () => unknown): [unknown, string] {
  try {
    act();
  } catch (error) {
    return [(error as Error).constructor, (error as Error).message];
  }
  throw new Error('expected a refusal');
}

it('W6c: an undefined secret throws instead of opening the cluster', () => {
  expect(() => webrtc({ signaling, secret: undefined as never })).toThrow(
    'webrtc(): secret is undefined',
  );
});
