import { once } from 'node:events';
import { createServer } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo, LookupFunction, Server } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { type ClientOptions, WebSocket } from 'ws';
import { Recorder } from '../../../src/testing/contracts/recorder.ts';
import { websocket } from '../../../src/transport/websocket/index.ts';

/** A self-signed certificate for localhost and its key, which nothing trusts. */
const PEM = `-----BEGIN PRIVATE KEY-----
MC4CAQAwBQYDK2VwBCIEIHOe2FiWS0p015HayI2CzsOCNyObKdx5eY4/+UyG0GFY
-----END PRIVATE KEY-----
-----BEGIN CERTIFICATE-----
MIIBPjCB8aADAgECAhQgw6tZNISmDPOZVC8PAsp1J0R5FzAFBgMrZXAwFDESMBAG
A1UEAwwJbG9jYWxob3N0MCAXDTI3MDEwNDE1NTgyN1oYDzIxMjYxMjExMTU1ODI3
WjAUMRIwEAYDVQQDDAlsb2NhbGhvc3QwKjAFBgMrZXADIQDqJArXuMyhuIaspDH5
txMSZ7PeKAaV7lIVNCygQM38AaNTMFEwHQYDVR0OBBYEFEykJqERdg28pG1T7t4N
xgLfvqPdMB8GA1UdIwQYMBaAFEykJqERdg28pG1T7t4NxgLfvqPdMA8GA1UdEwEB
/wQFMAMBAf8wBQYDK2VwA0EAw6V1r4NJ513y4AFtp2koLRGlt1CvMUz3bupxpjFL
kOIxOUKy6aeT0RfhXW/Ebd2IvlzNzy57fdOCo9bUd3gLCg==
-----END CERTIFICATE-----`;

const SOON = { timeout: 10_000 };

async function listen(server: Server, port = 0): Promise<number> {
  await once(server.listen(port, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

async function findClosedPort(): Promise<number> {
  const server = createServer();
  const port = await listen(server);
  await once(server.close(), 'close');
  return port;
}

/** Dials with `ws`, and returns a function that lists the faults' messages. */
function dial(url: string, options: ClientOptions & { lookup?: LookupFunction } = {}) {
  class Configured extends WebSocket {
    constructor(address: string) {
      super(address, options);
    }
  }
  const transport = websocket({ url, secret: 'none', WebSocket: Configured });
  const recorder = new Recorder();
  const { signal } = new AbortController();
  transport.start(recorder, { cluster: 'orders', id: 'ada', instance: 'ada-1', signal });
  onTestFinished(() => transport.close());
  return () => recorder.of('fault').map(({ message }) => message);
}

test('W8j: names an untrusted certificate, although the port was closed at first', async () => {
  const port = await findClosedPort();
  const faults = dial(`wss://ada:hidden@127.0.0.1:${port}/hub?token=hidden`);
  await expect.poll(faults, SOON).toHaveLength(1);

  await listen(createTlsServer({ key: PEM, cert: PEM }), port);
  const start = `websocket(): cannot connect to wss://127.0.0.1:${port}/hub`;
  await expect
    .poll(faults, SOON)
    .toEqual([
      `${start} (1006, connect ECONNREFUSED 127.0.0.1:${port}). Retrying.`,
      expect.stringMatching(/\(1006, DEPTH_ZERO_SELF_SIGNED_CERT: self.signed certificate/),
    ]);
});

test('W8j: names each of two alternating HTTP statuses once', async () => {
  let count = 0;
  const proxy = createServer((_, response) => response.writeHead(502 + (count++ % 2)).end());
  const faults = dial(`ws://127.0.0.1:${await listen(proxy)}`);

  await vi.waitUntil(() => count > 4, SOON);
  expect(faults()).toEqual([
    expect.stringContaining('(1006, Unexpected server response: 502)'),
    expect.stringContaining('(1006, Unexpected server response: 503)'),
  ]);
});

test('W8j: names the failure of each address of a host', async () => {
  const port = await findClosedPort();
  // Like localhost on most machines, for which Node's AggregateError has no message.
  const addresses = [
    { address: '::1', family: 6 },
    { address: '127.0.0.1', family: 4 },
  ];
  const lookup: LookupFunction = (_host, _options, callback) => callback(null, addresses);
  const faults = dial(`ws://replica.test:${port}`, {
    lookup: (...args) => setImmediate(lookup, ...args),
  });

  await expect
    .poll(faults, SOON)
    .toEqual([expect.stringMatching(/::1.*ECONNREFUSED 127\.0\.0\.1/)]);
});
