import { combine, type Transport } from '@doyen/core';
import { broadcastChannel } from '@doyen/core/transport';
import { websocket } from '@doyen/core/websocket';
import { expect, it, onTestFinished } from 'vitest';
import { WebSocket } from 'ws';
import { Recorder } from '../../core/src/testing/contracts/recorder.ts';
import { createSecret, webrtc } from '../src/index.ts';
import { UNUSED_RTC } from './fixtures.ts';

const rtc = (secret: string) =>
  webrtc({ signaling: 'ws://127.0.0.1:9/v1', secret, rtc: UNUSED_RTC, WebSocket });

/** Forwards nothing but the documented interface. */
const wrap = (inner: Transport): Transport => ({
  start: (handler, { cluster, id, instance, signal }) =>
    inner.start(handler, { cluster, id, instance, signal }),
  send: (peer, bytes, lane) => inner.send(peer, bytes, lane),
  close: () => inner.close(),
});

function start(id: string, transport: Transport, instance = crypto.randomUUID()): Recorder {
  const recorder = new Recorder();
  transport.start(recorder, {
    cluster: 'private-tabs',
    id,
    instance,
    signal: new AbortController().signal,
  });
  onTestFinished(() => transport.close());
  return recorder;
}

it.each<[string, (secret: string) => Transport]>([
  ['webrtc()', (secret) => combine(broadcastChannel(), rtc(secret))],
  ['websocket()', (secret) => combine(websocket({ secret }), broadcastChannel())],
  [
    'nested and wrapped transports',
    (secret) => combine(wrap(combine(broadcastChannel())), combine(wrap(rtc(secret)))),
  ],
])('W6: tabs link only within their room with %s', async (_, transport) => {
  const open = start('open', broadcastChannel());
  const [one, two] = [createSecret(), createSecret()];
  const nodes = [one, two, one, two].map((secret, index) =>
    start(`tab-${index}`, transport(secret)),
  );
  for (const node of nodes) await node.until('a link', () => node.links.length > 0, 5000);
  expect(nodes.map((node) => node.of('linkUp'))).toMatchObject(
    [2, 3, 0, 1].map((index) => [{ id: `tab-${index}` }]),
  );
  expect(open.of('linkUp')).toEqual([]);
});

it('W6: a private transport that starts late first cuts the links to other tabs', async () => {
  const instance = crypto.randomUUID();
  start('open', broadcastChannel());
  const node = start('ada', broadcastChannel(), instance);
  await node.until('a link', () => node.links.length === 1, 5000);
  start('ada', websocket({ secret: createSecret() }), instance);
  expect(node.links).toEqual([]);
});

it('M28: a used webrtc() refuses to start inside a new wrapper', () => {
  const transport = rtc(createSecret());
  start('ada', wrap(transport));
  expect(() => start('bob', wrap(transport))).toThrow('Create a new one for each join().');
});
