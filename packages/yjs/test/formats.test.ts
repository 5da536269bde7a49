import { expect, test } from 'vitest';
import * as Y from 'yjs';
import { type Encoded, fromHex, samples } from '../../../test-support/formats/samples.ts';
import { digestOf } from '../src/provider/digest.ts';
import { decodeMessage } from '../src/provider/message.ts';

test.each(samples<Encoded>('0.1/yjs'))('reads $message.type from 0.1', ({ bytes, message }) => {
  expect(decodeMessage(bytes)).toEqual({ session: 258, message });
});

test('computes the same digest as 0.1', () => {
  const doc = new Y.Doc();
  Y.applyUpdate(doc, fromHex('010101000401017402686900'));
  expect(digestOf(doc)).toBe(171623782);
});
