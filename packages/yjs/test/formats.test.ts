import { expect, test } from 'vitest';
import * as Y from 'yjs';
import { type Encoded, fromHex, samples } from '../../../test-support/formats/samples.ts';
import { digestOf } from '../src/provider/digest.ts';
import { decodeEnvelope, decodeMessage } from '../src/provider/message.ts';

test.each(samples<Encoded>('0.1/yjs'))('reads $message.type from 0.1', ({ bytes, message }) => {
  expect(decodeMessage(bytes)).toEqual({ session: 258, message });
});

test('reads the name of a room from 0.1', () => {
  expect(decodeEnvelope(fromHex('02c3a90602010000'))).toEqual({
    room: 'é',
    bytes: fromHex('0602010000'),
  });
});

test('computes the same digest as 0.1', () => {
  const doc = new Y.Doc();
  Y.applyUpdate(doc, fromHex('010101000401017402686900'));
  expect(digestOf(doc)).toBe(171623782);
});
