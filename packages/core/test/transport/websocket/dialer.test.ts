import { expect, test } from 'vitest';
import { Dialer } from '../../../src/transport/websocket/dialer.ts';
import type { Ending } from '../../../src/transport/websocket/link.ts';

function setUp() {
  const faults: string[] = [];
  const dialer = new Dialer(
    {
      label: 'cannot connect',
      url: 'ws://app.example/hub?token=hidden',
      connect: () => expect.unreachable(),
      onUp: () => undefined,
      onDown: () => 'retry',
    },
    {
      link: () => undefined,
      timer: () => () => undefined,
      fault: (_code, message) => faults.push(message),
    },
  );
  const fail = (ending: Partial<Ending>) =>
    dialer.onDown({ why: 'failed', code: 1006, reason: '', ...ending });
  return { dialer, faults, fail };
}

const errorOf = (message: string, code?: unknown) => Object.assign(new Error(message), { code });

test.each([
  ['a browser', undefined, '1006'],
  ["Node's own WebSocket", new TypeError(''), '1006'],
  ['ws', errorOf('getaddrinfo ENOTFOUND a', 'ENOTFOUND'), '1006, getaddrinfo ENOTFOUND a'],
  [
    'OpenSSL',
    errorOf('write EPROTO wrong version\n', 'EPROTO'),
    '1006, write EPROTO wrong version',
  ],
  ['Deno', errorOf('Invalid status code: 502', 19), '1006, Invalid status code: 502'],
  [
    'Bun',
    errorOf("Connection to 'ws://app.example/hub?token=hidden' failed", 'ECONNREFUSED'),
    "1006, ECONNREFUSED: Connection to 'ws://app.example/hub failed",
  ],
])('W8j: describes an error from %s', (_, error, why) => {
  const { faults, fail } = setUp();
  fail({ error });
  expect(faults).toEqual([`cannot connect (${why}). Retrying.`]);
});

test('W8j: errors with one code are one cause, although their messages differ', () => {
  const { faults, fail } = setUp();
  for (let host = 1; host < 20; host += 1) {
    fail({ error: errorOf(`connect ECONNREFUSED 10.0.0.${host}`, 'ECONNREFUSED') });
  }
  fail({ error: errorOf('certificate has expired', 'CERT_HAS_EXPIRED') });
  expect(faults).toEqual([expect.stringContaining('10.0.0.1'), expect.stringContaining('expired')]);
});

test('W8j: the limit on causes hides neither a refusal nor the next outage', () => {
  const { dialer, faults, fail } = setUp();
  for (let count = 0; count < 100; count += 1)
    fail({ error: new Error(`request ${count} failed`) });
  expect(faults).toHaveLength(8);

  fail({ code: 4404, reason: 'another cluster' });
  dialer.onUp({ cluster: 'orders', id: 'edge', instance: 'edge-1' });
  fail({});
  expect(faults.slice(8)).toEqual([
    'cannot connect (4404, another cluster). Retrying.',
    'cannot connect (1006). Retrying.',
  ]);
});
