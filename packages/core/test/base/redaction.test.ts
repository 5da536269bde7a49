import { inspect } from 'node:util';
import { expect, test } from 'vitest';
import { redactUrls } from '../../src/base/redact.ts';
import { Recorder } from '../../src/testing/contracts/recorder.ts';
import { simulate } from '../../src/testing/index.ts';
import { websocket } from '../../src/transport/websocket/index.ts';

test.each([
  ['GET https://ada:pw@app.example/a?token=1&b=/c failed', 'GET https://app.example/a failed'],
  ['wss://app.example?bare and /relative?key=1', 'wss://app.example and /relative'],
  ['at https://app.example/#secret', 'at https://app.example/'],
  ['a?.b is not a function. Is /v1 missing?', 'a?.b is not a function. Is /v1 missing?'],
])('redacts %s', (text, expected) => expect(redactUrls(text)).toBe(expected));

test("W18: a fault that quotes the application's error omits the query", async () => {
  const sim = simulate({ seed: 1, nodes: 1 });
  const messages: string[] = [];
  sim.node('n1').addEventListener('fault', ({ message }) => messages.push(message));
  void sim.node('n1').leadership.lead(() => Promise.reject(new Error('GET /mail?key=hidden')));
  await sim.runUntil(() => messages.length > 0);
  expect(messages[0]).toContain('GET /mail');
  expect(messages[0]).not.toContain('hidden');
});

test("W18: websocket() omits the query from its URL and from the browser's error", async () => {
  class Blocked {
    constructor(url: string) {
      throw new Error(`${new URL(url)} is blocked`);
    }
  }
  const url = 'ws://app.example/hub?auth=Bearer hidden';
  const transport = websocket({ url, secret: 'none', WebSocket: Blocked as never });
  const recorder = new Recorder();
  const { signal } = new AbortController();
  transport.start(recorder, { cluster: 'c', id: 'a', instance: 'a', signal });
  await transport.close();
  expect(recorder.of('fault').map(({ message }) => message)).toEqual([
    'websocket(): cannot connect to ws://app.example/hub (1006, Error: ws://app.example/hub is blocked). Retrying.',
  ]);
});

test.each([
  ['ws://app.example/hub?auth=Bearer hidden', (url: string) => `Invalid URL: ${url}`],
  ['ws://ada:so hidden@app.example/hub', (url: string) => `The URL '${url}' is invalid.`],
  ['ws://app.example/hub?auth=\nhidden', () => 'Blocked'],
  ['ws://app.example/hub?v=1', (url: string) => `${url}&auth=hidden is blocked`],
  ['ws:app.example?auth=hidden', () => 'Blocked'],
  ['ws://app.example/hub#hidden', () => "The URL contains a fragment identifier ('hidden')."],
  ['ws://app.example/hub', () => "The subprotocol 'Bearer hidden' is invalid."],
])('W18: a failed dial of %j reveals no token', async (url, describe) => {
  class Blocked {
    constructor() {
      throw new SyntaxError(describe(url));
    }
  }
  const transport = websocket({
    url,
    secret: 'none',
    protocols: 'Bearer hidden',
    WebSocket: Blocked,
  });
  const recorder = new Recorder();
  const { signal } = new AbortController();
  transport.start(recorder, { cluster: 'c', id: 'a', instance: 'a', signal });
  await transport.close();
  expect(recorder.of('fault')).toHaveLength(1);
  expect(inspect(recorder.of('fault'))).not.toContain('hidden');
});
