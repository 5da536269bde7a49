import { combine, join } from '@doyen/core';
import { broadcastChannel } from '@doyen/core/transport';
import { createSignalingServer, type LogEvent } from '@doyen/signaling/node';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { createSecret, webrtc } from '../src/index.ts';
import { UNUSED_RTC } from './fixtures.ts';

const SOON = { timeout: 10_000 };

test("S29e, S23c: a member with a cookie finds itself in signaling's log, also after its removal", async () => {
  const origin = 'https://app.example';
  const events: LogEvent[] = [];
  const server = createSignalingServer({
    origins: [origin],
    authorize: ({ headers }) => headers.get('cookie') === 'session=ada' && { user: 'ada' },
    log: (event) => events.push(event),
  });
  onTestFinished(() => server.close());
  const { url: signaling } = await server.listen();

  class PageSocket extends WebSocket {
    constructor(url: string, protocol: string) {
      super(url, protocol, { origin, headers: { cookie: 'session=ada' } });
    }
  }
  const access = { secret: createSecret(), token: () => 'cookie' };
  const direct = webrtc({ ...access, signaling, rtc: UNUSED_RTC, WebSocket: PageSocket });
  const node = await join({ cluster: 'log', transport: combine(broadcastChannel(), direct) });
  onTestFinished(() => node.leave());

  await expect.poll(() => node.inspect().peer, SOON).toEqual(expect.any(String));
  await server.remove({ user: 'ada' });
  await expect.poll(() => node.state, SOON).toBe('failed');

  const { peer } = node.inspect();
  expect(events).toMatchObject([
    { type: 'joined', user: 'ada', peer },
    { type: 'refused', reason: 'removed', user: 'ada', peer },
  ]);
});
