import { expect, test } from 'vitest';
import { fromHex, samples } from '../../../test-support/formats/samples.ts';
import { SharedSecret } from '../../core/src/transport/proof.ts';
import { parseIntroduction } from '../src/introduction.ts';
import { PrivateRoom } from '../src/private-room.ts';
import { parseSignal } from '../src/signal.ts';

test.each(samples<object>('0.1/webrtc'))('reads $kind from 0.1', (signal) => {
  expect({ v: 1, ...parseSignal(JSON.stringify(signal)) }).toEqual(signal);
});

test('shares a private room with 0.1', () => {
  const room = new PrivateRoom(new SharedSecret('secret'), 'shop');
  expect(room.id).toBe('7OtcvFTDQLhrwnuYuVNODsxjxLaTvtEuQIPXyUg9bik');
  const meta = room.unseal(
    'RcMiOlwKXTNdi0Nbi7F18wleUKWjytRTGAN8lhAYWvY0sb4MVMy7Q+jUqk7OdnltbEgBdJSD/9SnQ1dqd5lSOonjltOTSftskrmE6YThtOs=',
  );
  expect(parseIntroduction(String(meta))).toEqual({ id: 'a', instance: 'a1', startedAt: 5 });

  const binding = room.bind('b1', 'a1');
  binding.described('own', `a=fingerprint:sha-256 BB${':BB'.repeat(31)}`);
  binding.described('other', `a=fingerprint:sha-256 AA${':AA'.repeat(31)}`);
  const proof = fromHex('838dfbcf5faab4d6c7f62cc20690b6318880073854b5cbf8d9cb1de821843215');
  expect(binding.isProof(proof)).toBe(true);
});
