import { describe, expect, it } from 'vitest';
import { fromHex, samples } from '../../../../test-support/formats/samples.ts';
import { SharedSecret } from '../../../core/src/transport/proof.ts';
import { decodeMessage } from '../../src/replicated/runtime/network.ts';
import { decodeFrame } from '../../src/replicated/transfer/frames.ts';
import { unpack } from '../../src/replicated/transfer/packing.ts';
import { fingerprintOf } from '../../src/replicated/value/fingerprint.ts';
import type { Json } from '../../src/replicated/value/json.ts';
import { readTicket, roomAt } from '../../src/transport/room-protocol.ts';

const utf8 = (text: string) => new TextEncoder().encode(text);

describe('messages of 0.1', () => {
  it.each(samples('0.1/replicated'))('replicated: $type', (message) => {
    expect(decodeMessage('list', utf8(JSON.stringify(['list', message])))).toEqual(message);
  });

  it.each([
    { type: 'part', kind: 'accept', id: 1, round: 2, offset: 3, total: 9, sources: [4] },
    { type: 'part-ack', kind: 'calls', id: 1, round: 2, received: 3, problem: 'gap' },
  ])('replicated: $type', (header) => {
    const frame = decodeFrame(utf8(`["list",${JSON.stringify(header)}]\nab`));
    expect(frame).toEqual(['list', { ...header, bytes: utf8('ab') }]);
  });

  it('replicated: a packed transfer', () => {
    const packed = fromHex('0000000100000000000000020000000378');
    expect(unpack(packed, [utf8('abcdef')])).toEqual(utf8('xcde'));
  });

  it('WebSocket: tickets for a public and a private room', () => {
    const room = 'Ex2UJeat5xwGHl_etkl8Xq413wdhLr0aYKnlQ63yn_Q';
    expect(roomAt('wss://example.com/shop')).toBe(room);
    expect(readTicket('{"v":1,"cluster":"shop","token":"t"}', room)).toEqual({
      cluster: 'shop',
      token: 't',
    });
    const key = new SharedSecret('secret').roomKey('shop');
    const privateRoom = String(
      roomAt('wss://example.com/private:7OtcvFTDQLhrwnuYuVNODsxjxLaTvtEuQIPXyUg9bik'),
    );
    expect(readTicket(`{"v":1,"cluster":"shop","key":"${key}"}`, privateRoom)).toEqual({
      cluster: 'shop',
      key,
    });
  });
});

describe('hashes of 0.1', () => {
  // With another fingerprint, a saved call would be rejected as a conflict when it is replayed.
  it.each(samples<[Json, Json, string]>('0.1/fingerprints'))(
    'changing %j to %j has the same fingerprint',
    (before, after, fingerprint) => {
      expect(fingerprintOf({ a: before }, { a: after }, [['a']])).toBe(fingerprint);
    },
  );
});
