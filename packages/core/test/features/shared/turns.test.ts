import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { readSnippet } from '../../../../../test-support/snippet.mjs';
import { type SharedContext, shared } from '../../../src/features/shared/index.ts';
import { fakeTabsAndTime } from './fake-time.ts';

const lose = ({ fail }: SharedContext) => fail(new Error('Refused'));
const REFUSALS = {
  'before it opens': (context: SharedContext) => lose(context),
  'right after it opens': (context: SharedContext) => void setTimeout(lose, 100, context),
};
const LATE_MS = [3000, 10_000];

/** Tabs whose server refuses those for whose index `server.refuses` returns `true`. */
async function setUp(count: number, refuse: (context: SharedContext) => void) {
  const { tabs, pass, finish } = fakeTabsAndTime();
  const server = { refuses: (_index: number) => false, epochs: [] as number[], drop: vi.fn() };
  const socket = shared(
    crypto.randomUUID(),
    async (context: SharedContext) => {
      server.epochs.push(context.epoch);
      server.drop.mockImplementation(() => lose(context));
      // The snapshots show a new leader a moment after its factory has started.
      await context.sleep(1);
      if (server.refuses(leader())) refuse(context);
    },
    { keyed: false },
  );
  const handles: (typeof socket)[] = [];
  const leader = () => handles.findIndex(({ getSnapshot }) => getSnapshot().isLeader);
  const open = async () => handles.push(await tabs.open().use(socket));
  while (handles.length < count) await finish(open());
  await pass(3000);

  const statuses = () => new Set(handles.map(({ getSnapshot }) => getSnapshot().status));
  return { server, pass, open, leader, statuses };
}

describe.each(Object.entries(REFUSALS))('a server that refuses a connection %s', (_, refuse) => {
  it('H6b: gets the newest tab next, and keeps that', async () => {
    const { server, pass, open, leader, statuses } = await setUp(4, refuse);
    // The new tab has no index until it is connected.
    server.refuses = (index) => index >= 0 && index < 4;
    server.drop();
    await pass(5000);
    void open();

    await pass(32_000);
    expect([leader(), statuses()]).toEqual([4, new Set(['ready'])]);
    await pass(120_000);
    expect(new Set(server.epochs).size).toBe(2);
  });

  it('H6b: gets at most 20% more attempts from five tabs than from one', async () => {
    const { server, pass } = await setUp(5, refuse);
    server.refuses = () => true;
    server.drop();
    await pass(600_000);

    // One tab needs 15.5 s for five attempts, and makes one every 10 s from then on.
    expect(server.epochs.length - 1).toBeLessThanOrEqual(1.2 * 63);
    expect(new Set(server.epochs).size).toBeLessThanOrEqual(1 + 600 / 35);
  }, 30_000);
});

it.each(LATE_MS)(
  'H6b: a tab that the server drops %i ms after each opening gives way',
  async (ms) => {
    const { server, pass, leader, statuses } = await setUp(3, (context) => {
      setTimeout(lose, ms, context);
    });
    server.refuses = (index) => index === 0;
    server.drop();

    await pass(35_000 + ms + 1000);
    expect([leader(), statuses()]).toEqual([2, new Set(['ready'])]);
    await pass(120_000);
    expect(new Set(server.epochs).size).toBe(2);
  },
);

it('H6b: a connection that keeps being dropped after it has worked stays in its tab', async () => {
  const { server, pass } = await setUp(3, lose);
  for (let drop = 0; drop < 8; drop += 1) {
    server.drop();
    await pass(21_000);
  }
  expect(new Set(server.epochs).size).toBe(1);
});

describe("the guide's poll", () => {
  async function startPoll(count: number) {
    const { tabs, pass } = fakeTabsAndTime();
    const server = { times: [] as number[], refuses: (_index: number) => false };
    vi.stubGlobal('fetch', async () => {
      server.times.push(performance.now());
      await new Promise((resolve) => setTimeout(resolve, 100));
      const isRefused = server.refuses(leader());
      return { ok: !isRefused, status: 429, json: async () => server.times.length };
    });
    onTestFinished(() => void vi.unstubAllGlobals());

    const code = readSnippet('docs/guide/shared.md', 'fetchMail').replace(
      /^(import|mail\().*/gm,
      '',
    );
    const define = (_name: string, ...rest: [never, never]) => shared(crypto.randomUUID(), ...rest);
    const mail = new Function('shared', `${code}; return mail('ada');`)(define);
    const handles = [];
    const leader = () => handles.findIndex(({ getSnapshot }) => getSnapshot().isLeader);
    while (handles.length < count) {
      void tabs
        .open()
        .use(mail)
        .then((handle) => handles.push(handle));
      await pass(1000);
    }
    const shortestGapMs = () =>
      Math.min(...server.times.slice(1).map((at, i) => at - server.times[i]));
    return { server, pass, leader, shortestGapMs, last: () => handles.at(-1).getSnapshot() };
  }

  it('H6b: shows the error, and leaves a tab whose requests fail', async () => {
    const { server, pass, leader, last, shortestGapMs } = await startPoll(3);
    server.refuses = (index) => index === 0;
    await pass(65_000);
    expect(last()).toMatchObject({ value: 1, error: { cause: { message: 'HTTP 429' } } });

    await pass(30_000);
    expect(leader()).not.toBe(0);
    expect(last()).toMatchObject({ value: server.times.length, status: 'ready' });
    expect(shortestGapMs()).toBeGreaterThanOrEqual(30_000);
  });

  it.each([1, 3])(
    'H6b: keeps its pace in an outage with %i tabs',
    async (count) => {
      const { server, pass, last, shortestGapMs } = await startPoll(count);
      server.refuses = () => true;
      await pass(300_000);
      server.refuses = () => false;
      await pass(37_000);

      expect(last()).toMatchObject({ value: server.times.length, status: 'ready' });
      expect(shortestGapMs()).toBeGreaterThanOrEqual(30_000);
    },
    30_000,
  );
});
