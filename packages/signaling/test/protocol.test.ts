import { expect, test } from 'vitest';
import { parseServerMessage, type ServerMessage } from '../src/protocol/protocol.ts';

const peers = [{ peer: 'a', meta: 'm', away: true }] as const;
const MESSAGES: readonly ServerMessage[] = [
  { type: 'welcome', features: ['away'], heartbeatMs: 1, limits: { maxMessageBytes: 1 } },
  { type: 'ready', peer: 'b', resume: 'r', peers, seq: 0, iceServers: [{ urls: ['stun:s'] }] },
  { type: 'peers', peers, seq: 1 },
  { type: 'joined', peer: 'a', seq: 1, meta: 'm' },
  { type: 'away', peer: 'a', seq: 1 },
  { type: 'back', peer: 'a', seq: 1 },
  { type: 'left', peer: 'a', reason: 'bye', seq: 1 },
  { type: 'signal', from: 'a', data: '' },
  { type: 'error', code: 'rate_limited', ref: 'r', retryMs: 1 },
  { type: 'draining', spreadMs: 1 },
  { type: 'ping' },
  { type: 'pong' },
];

test.each(MESSAGES)('S8: strips unknown fields from $type', (message) => {
  expect(parseServerMessage(JSON.stringify({ ...message, later: 1 }))).toEqual(message);
});

test.each(MESSAGES)('S8: rejects $type with a mistyped field', (message) => {
  for (const name of Object.keys(message))
    for (const wrong of [null, true, {}, [{}]])
      expect(parseServerMessage(JSON.stringify({ ...message, [name]: wrong }))).toBeUndefined();
});

test.each<readonly [string, object]>([
  ['an empty id', { type: 'away', peer: '', seq: 1 }],
  ['an endless id', { type: 'away', peer: 'x'.repeat(65), seq: 1 }],
  ['an endless meta', { type: 'joined', peer: 'a', meta: 'é'.repeat(513), seq: 1 }],
  ['too many peers', { type: 'peers', peers: Array(1_025).fill({ peer: 'a' }), seq: 1 }],
  ['a peer without an id', { type: 'peers', peers: [{ meta: 'm' }], seq: 1 }],
  ['no peer', { type: 'away', seq: 1 }],
  ['a list as its type', { type: ['ping'] }],
  ['a type that is a property of every object', { type: 'toString' }],
])('S8, S10: rejects a message with %s', (_, message) => {
  expect(parseServerMessage(JSON.stringify(message))).toBeUndefined();
});
