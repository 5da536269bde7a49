import { expect, test } from 'vitest';
import * as Y from 'yjs';
import { type Encoded, fromHex, samples } from '../../../test-support/formats/samples.ts';
import { decodeRefusal } from '../src/common/gate-protocol.ts';
import { digestOf } from '../src/peers/digest.ts';
import { decodeMessage } from '../src/peers/message.ts';
import { readClaim } from '../src/server/gate-request.ts';

test.each(samples<Encoded>('0.1/yjs'))('reads $message.type from 0.1', ({ bytes, message }) => {
  expect(decodeMessage(bytes)).toEqual({ session: 258, message });
});

test('computes the same digest as 0.1', () => {
  const doc = new Y.Doc();
  Y.applyUpdate(doc, fromHex('010101000401017402686900'));
  expect(digestOf(doc)).toBe(171623782);
});

test("reads a guest's request and a gate's refusal from 0.1", () => {
  const url = '/room?doyen-cluster=shop&doyen-epoch=7&doyen-holder=a&doyen-guest=1';
  expect(readClaim({ url })).toEqual({
    type: 'guest',
    token: { cluster: 'shop', epoch: 7, holder: 'a' },
  });
  const refusal = decodeRefusal('{"verdict":"stale","high":8,"isHeld":false,"forgetMs":5}');
  expect(refusal).toEqual({ verdict: 'stale', highestEpoch: 8, isHeld: false, forgetMs: 5 });
});
