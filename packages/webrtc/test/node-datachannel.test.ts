import * as datachannel from 'node-datachannel/polyfill';
import { afterEach, beforeEach, describe, it } from 'vitest';
import { createSecret } from '../src/index.ts';
import { exchange, openRoom, type Room } from './room.ts';

describe('node-datachannel as rtc', () => {
  const rtc = datachannel;
  const secret = createSecret();
  let room: Room;

  beforeEach(async () => {
    room = await openRoom();
  });

  afterEach(() => room.close());

  it.each([
    ['connects to itself in a private room', { rtc, secret }, { rtc, secret }],
    ['answers an offer from @roamhq/wrtc', { rtc }, {}],
    ['offers to @roamhq/wrtc', {}, { rtc }],
  ])('W7: %s', async (_, answerer, offerer) => {
    const [a, b] = await room.pair(answerer, offerer);
    await exchange(a, b);
    const large = new Uint8Array(1_000_000).map((_, index) => index % 253);
    a.send(large, 'data');
    await b.untilMessage(large);
  });
});
