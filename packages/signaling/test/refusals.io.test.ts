import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { roomIdOf } from '../src/index.ts';
import { createSignalingServer } from '../src/node/server.ts';
import { rawExchange, upgradeOf } from './raw-socket.ts';

test("S29d: an attached server logs and counts a proxy's mistakes, and leaves the app's requests alone", async () => {
  const reasons: unknown[] = [];
  const server = createSignalingServer({ log: ({ reason }) => reasons.push(reason) });
  const app = createServer((_, response) => response.end('app'));
  server.attach(app);
  await once(app.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void app.close());
  const { port } = app.address() as AddressInfo;

  for (const path of [`/v1/rooms/${roomIdOf('a')}`, '/v1/users', '/']) {
    expect(await (await fetch(`http://127.0.0.1:${port}${path}`)).text()).toBe('app');
  }
  await rawExchange(port, upgradeOf(`/rooms/${roomIdOf('a')}`));
  expect(reasons).toEqual(['no upgrade', 'no such room']);
  expect(server.metricsText()).toContain('refusals_total{reason="no upgrade"} 1\n');

  await server.close();
  expect(app.listenerCount('request')).toBe(1);
});
