import { describe, expect, it, vi } from 'vitest';
import type { TabsEngine } from '../../../src/engines/tabs/engine.ts';
import { service } from '../../../src/features/service/index.ts';
import { clusterOf } from '../../../src/features/shared/definition.ts';
import { type SharedContext, shared } from '../../../src/features/shared/index.ts';
import { fakeTabsAndTime } from './fake-time.ts';

/** Long enough for the handover policy to try again three times. */
const SETTLE_MS = 40_000;
let lastId = 0;

/** A resource that one tab leads. `runs` has the epoch of each run of its factory. */
async function setUp() {
  const { tabs, pass, finish } = fakeTabsAndTime();
  const name = `preferred-${++lastId}`;
  const runs: number[] = [];
  const server = { onOpen: (): void => undefined, drop: (): void => undefined };
  const feed = shared(
    name,
    (context: SharedContext) => {
      runs.push(context.epoch);
      server.drop = () => context.fail(new Error('Offline'));
      server.onOpen();
    },
    { keyed: false },
  );
  const tab = await finish(tabs.open().use(feed));
  async function startWorker(settleMs = SETTLE_MS) {
    vi.stubGlobal('SharedWorkerGlobalScope', class {});
    const page = tabs.open();
    const using = page.use(feed);
    await pass(50);
    Reflect.deleteProperty(globalThis, 'SharedWorkerGlobalScope');
    await pass(settleMs);
    return { page, using };
  }
  const leads = async ({ using }: Awaited<ReturnType<typeof startWorker>>) =>
    (await finish(using)).getSnapshot().isLeader;
  const cluster = clusterOf(name, '');
  return { tabs, pass, finish, name, cluster, runs, server, tab, startWorker, leads };
}

describe('a SharedWorker', () => {
  it('H13: keeps leading beside the worker of another deploy, which succeeds it', async () => {
    const { pass, runs, startWorker, leads } = await setUp();
    const [old, next] = [await startWorker(), await startWorker()];
    expect([await leads(old), runs.length]).toEqual([true, 2]);
    old.page.close();
    await pass(SETTLE_MS);
    expect(await leads(next)).toBe(true);
  });

  it('H13a: is replaced by a tab after its factory has failed', async () => {
    const { runs, server, tab, startWorker } = await setUp();
    server.onOpen = () => {
      if (runs.length === 2) throw new Error('Broken');
    };
    await startWorker();
    expect(tab.getSnapshot()).toMatchObject({ status: 'ready', isLeader: true });
    expect(runs).toHaveLength(3);
  });

  it('H13a: hands back if it calls fail() before it has opened the resource', async () => {
    const { runs, server, tab, startWorker } = await setUp();
    server.onOpen = () => {
      if (runs.at(-1) === runs[1]) server.drop();
    };
    await startWorker();
    expect(tab.getSnapshot()).toMatchObject({ status: 'ready', isLeader: true });
    expect(runs).toHaveLength(3);
  });

  it('H13b: is preferred again a minute after its first connection has failed', async () => {
    const { pass, runs, server, startWorker, leads } = await setUp();
    server.onOpen = () => {
      if (runs.length === 2) server.drop();
    };
    const worker = await startWorker();
    expect(await leads(worker)).toBe(false);
    await pass(30_000);
    expect([await leads(worker), runs.length]).toEqual([true, 4]);
  });

  it('H13b: interrupts the tabs less and less often if it never connects', async () => {
    const { pass, runs, server, tab, startWorker } = await setUp();
    server.onOpen = () => {
      if (runs.length % 2 === 0) server.drop();
    };
    await startWorker();
    // Its turns come after 1 and 5 minutes, and then not before 21.
    await pass(10 * 60_000);
    expect(runs).toHaveLength(7);
    expect(tab.getSnapshot()).toMatchObject({ status: 'ready', isLeader: true });
  });

  it('H13a: hands back only once if no one can open the resource', async () => {
    const { runs, server, startWorker } = await setUp();
    server.onOpen = () => server.drop();
    await startWorker(30_000);
    expect(new Set(runs).size).toBe(3);
  });

  it('H6b: gets a whole turn at an outage once it has opened the resource', async () => {
    const { pass, runs, server, startWorker } = await setUp();
    await startWorker();
    server.onOpen = () => server.drop();
    server.drop();
    await pass(34_000);
    expect(new Set(runs).size).toBe(2);
    await pass(30_000);
    expect(new Set(runs).size).toBe(3);
  });

  it.each([
    ['refuses', (drop: () => void) => drop()],
    ['accepts and drops', (drop: () => void) => setTimeout(drop, 100)],
    ['drops after seconds', (drop: () => void) => setTimeout(drop, 3000)],
  ])(
    'H13b: returns within 15 s of each outage of a server that %s',
    async (_, refuse) => {
      const { pass, server, startWorker, leads } = await setUp();
      const worker = await startWorker();
      for (let outage = 0; outage < 3; outage += 1) {
        server.onOpen = () => void refuse(server.drop);
        server.drop();
        await pass(45_000);
        server.onOpen = () => undefined;
        await pass(15_000);
        expect(await leads(worker)).toBe(true);
      }
    },
    30_000,
  );

  it('H13a: is preferred again after making way for a higher version', async () => {
    const { tabs, pass, finish, name, cluster, startWorker, leads } = await setUp();
    const worker = await startWorker();
    const newer = tabs.open();
    service(await finish(newer.join({ cluster, meta: { version: 1 } })), name, () => ({}));
    await pass(1000);
    expect(await leads(worker)).toBe(false);
    newer.close();
    await pass(SETTLE_MS);
    expect(await leads(worker)).toBe(true);
  });

  it('H13: takes over only once an outage has ended', async () => {
    const { pass, runs, server, startWorker, leads } = await setUp();
    server.onOpen = () => server.drop();
    server.drop();
    const worker = await startWorker(30_000);
    expect(new Set(runs).size).toBe(1);
    server.onOpen = () => undefined;
    await pass(SETTLE_MS);
    expect(await leads(worker)).toBe(true);
  });

  it('H13: gets no second handover after it has failed to take over', async () => {
    const { tabs, pass, finish, name, cluster, runs, tab } = await setUp();
    const node = await finish(tabs.open().join({ cluster, meta: { isPreferred: true } }));
    // It is a responsive candidate, but never takes the lock that it is offered.
    vi.spyOn(node.engine as TabsEngine, 'onHandover').mockReturnValue();
    service(node, name, () => ({}));
    await pass(SETTLE_MS);
    expect(tab.getSnapshot()).toMatchObject({ status: 'ready', isLeader: true });
    expect(runs).toHaveLength(2);
  });
});
