import { describe, expect, test, vi } from 'vitest';
import { FAILING_HOOKS, watchProcess } from '../../../test-support/failing-hooks.ts';
import { roomIdOf } from '../src/index.ts';
import type { ErrorSource, SignalingServerOptions } from '../src/node/server.ts';
import { starting } from './start.ts';

const { start } = starting(roomIdOf('hooks'));
const BACKPLANE = { namespace: 'x', publish: async () => 0, subscribe: async () => 0 };
const SOON = { timeout: 30_000 };

/** Starts a server, and has a client call its hooks. */
async function visit(options: SignalingServerOptions): Promise<void> {
  const client = (await start(options)).open();
  client.socket.on('open', () => client.send({ type: 'hello', token: 'ada' }));
}

describe.each(Object.entries(FAILING_HOOKS))('a hook that %s', (_, hook) => {
  test.each<[string, ErrorSource, SignalingServerOptions]>([
    ['authorize', 'authorize', { authorize: hook }],
    ['iceServers', 'iceServers', { authorize: () => true, iceServers: hook }],
    ['address', 'address', { address: hook }],
    ['log', 'log', { log: hook }],
    ['publish', 'backplane', { backplane: { ...BACKPLANE, publish: hook } }],
    ['subscribe', 'backplane', { backplane: { ...BACKPLANE, subscribe: hook } }],
  ])('S34: %s is reported, even if onError fails too', async (_name, source, options) => {
    const { crashes, lines } = watchProcess();
    const sources: ErrorSource[] = [];
    const onError = (_error: unknown, where: ErrorSource) => {
      sources.push(where);
      return hook();
    };
    await visit({ ...options, onError });

    await vi.waitUntil(() => lines.length + crashes.length > 0, SOON);
    expect(crashes).toHaveLength(0);
    expect(sources[0]).toBe(source);
    expect(lines.slice(0, 2)).toEqual([
      expect.stringContaining(`${source} failed`),
      expect.stringContaining('onError failed'),
    ]);
  });

  test('S34: is logged without onError', async () => {
    const { crashes, lines } = watchProcess();
    await visit({ authorize: hook });

    await vi.waitUntil(() => lines.length + crashes.length > 0, SOON);
    expect(crashes).toHaveLength(0);
    expect(lines).toEqual([expect.stringContaining('authorize failed')]);
  });
});
