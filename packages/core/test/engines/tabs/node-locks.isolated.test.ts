import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { join as joinTabs, tabKey } from '../../../src/engines/tabs/index.ts';
import { shared } from '../../../src/features/shared/index.ts';
import { join } from '../../../src/index.ts';
import { broadcastChannel } from '../../../src/transport/index.ts';

const createLocks = () => ({
  request: vi.fn(async (_name: string, _options: unknown, take: () => unknown) => take()),
  query: vi.fn(async () => ({ held: [] })),
});

let builtIn: ReturnType<typeof createLocks>;

// The globals of Node 26. threads.io.test.ts uses the real ones.
beforeEach(() => {
  builtIn = createLocks();
  vi.stubGlobal('navigator', Object.create({ userAgent: 'Node.js/26', locks: builtIn }));
  vi.stubGlobal('sessionStorage', { getItem: () => null, setItem: () => undefined });
  return () => {
    vi.unstubAllGlobals();
  };
});

async function joinAndLeave(): Promise<void> {
  const node = await join({ cluster: 'node-locks', transport: broadcastChannel() });
  await node.leave();
}

function expectOnlyCounting(): void {
  expect(builtIn.query).not.toHaveBeenCalled();
  expect(builtIn.request.mock.calls.filter(([name]) => !name.startsWith('count/'))).toEqual([]);
}

it("B6a: broadcastChannel() uses Node's locks only to count nodes", async () => {
  await joinAndLeave();
  expectOnlyCounting();
});

it.each([
  ['a polyfill in Node', 'Node.js/26', true],
  ['Deno', 'Deno/2.9.6', false],
  ['an Electron renderer', 'Mozilla/5.0 Electron/40.0.0', false],
])('B6a: broadcastChannel() uses the locks of %s', async (_, userAgent, isOwn) => {
  const locks = createLocks();
  vi.stubGlobal('navigator', isOwn ? { userAgent, locks } : Object.create({ userAgent, locks }));
  await joinAndLeave();
  expect(locks.request.mock.calls[0]?.[0]).toContain('/alive/');
});

it("B6a: join() does not elect by Node's locks beside an IndexedDB polyfill", async () => {
  vi.stubGlobal('indexedDB', { open: () => ({}) });
  const node = await joinTabs({ cluster: 'node-locks' });
  await node.leave();
  expectOnlyCounting();
});

it('B6a: tabKey() is unsupported in Node', async () => {
  await expect(tabKey()).rejects.toMatchObject({ code: 'unsupported' });
});

it('B9b: locks and sessionStorage do not make Node a browser', async () => {
  await expect(joinTabs({ cluster: 'node-locks' })).rejects.toMatchObject({ code: 'unsupported' });
  const resource = shared('node-locks', () => ({ ping: () => 'pong' }), { keyed: false });
  onTestFinished(resource.subscribe(() => undefined));
  await expect(resource.api.ping()).rejects.toMatchObject({ code: 'unsupported' });
});
