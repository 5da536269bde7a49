// Which page runs the job while tokens cannot be renewed, in virtual time.
import { combine } from '@doyen/core';
import { memoryStore } from '@doyen/core/store';
import { broadcastChannel } from '@doyen/core/transport';
import { describe, expect, test, vi } from 'vitest';
import { startVirtualSite } from './server/virtual-site.ts';

/** Long enough for a permission to expire, and for a page that has lost everyone to elect itself. */
const OUTAGE_MS = 35_000;

type Login = 'working' | 'failing' | 'hanging' | 'throwing on the server' | { delayMs: number };

/** Opens pages with a job, whose permissions last a second. The first one gets the job. */
async function openRoom(seed: number, count: number, options = {}) {
  const site = startVirtualSite(seed, 5);
  const pages = [];

  async function open({ hasJob = true, login = 'working' as Login, device = {} } = {}) {
    const page = { login, isRunning: false, starts: 0 };
    async function token() {
      const { login } = page;
      if (login === 'failing') throw new Error('Failed to fetch');
      if (login === 'hanging') await new Promise(() => undefined);
      if (typeof login === 'object') await new Promise((wake) => setTimeout(wake, login.delayMs));
      return login === 'throwing on the server' ? 'throw' : `${Date.now() + 1000}`;
    }

    const room = await site.visit(`page ${pages.length}`, token, { ...options, ...device });
    if (hasJob) {
      void room.node.leadership.lead(({ signal }) => {
        page.isRunning = true;
        page.starts += 1;
        signal.onabort = () => (page.isRunning = false);
      });
    }
    pages.push(Object.assign(page, { room }));
    await vi.advanceTimersByTimeAsync(2000);
    return page;
  }

  while (pages.length < count) await open();
  return {
    ...{ site, pages, open },
    running: () => pages.map(({ isRunning }) => isRunning),
    starts: () => pages.map(({ starts }) => starts),
  };
}

async function setLogin(pages, login: Login, forMs = OUTAGE_MS): Promise<void> {
  for (const page of pages) page.login = login;
  await vi.advanceTimersByTimeAsync(forMs);
}

async function leave({ room }): Promise<void> {
  await Promise.all([room.leave(), vi.advanceTimersByTimeAsync(OUTAGE_MS)]);
}

/** Node's own channels and locks would deliver in real time. */
function useVirtualTabs() {
  const channels = new Set<Channel>();
  class Channel {
    onmessage = null;
    readonly name: string;

    constructor(name: string) {
      this.name = name;
      channels.add(this);
    }

    postMessage(message: unknown): void {
      for (const other of channels) {
        if (other === this || other.name !== this.name) continue;
        const data = structuredClone(message);
        setTimeout(() => channels.has(other) && other.onmessage?.({ data }), 1);
      }
    }

    close(): void {
      channels.delete(this);
    }
  }

  vi.stubGlobal('navigator', {});
  const toTabs = () => broadcastChannel({ BroadcastChannel: Channel });
  return { user: 'ann', wrapTransport: (transport) => combine(toTabs(), transport) };
}

describe.each([1, 2])('seed %i', (seed) => {
  test.each(['failing', 'hanging', 'throwing on the server'] as const)(
    'D53: one job runs while every login is %s, and afterward',
    async (login) => {
      const { pages, running, starts } = await openRoom(seed, 3);
      await setLogin(pages, login);
      expect(running()).toEqual([true, false, false]);
      expect(starts()).toEqual([1, 0, 0]);

      await setLogin(pages, 'working', 15_000);
      expect(pages.map(({ room }) => room.online.length)).toEqual([3, 3, 3]);
      const before = starts();
      await vi.advanceTimersByTimeAsync(5000);
      expect([running().filter(Boolean).length, starts()]).toEqual([1, before]);
    },
  );

  describe.each(['failing', 'hanging'] as const)(
    'a page that loads while its login is %s',
    (login) => {
      /** Opens a page on a device that has been in the room before. */
      async function revisit(open) {
        const device = { id: 'laptop', persist: true, store: memoryStore() };
        const earlier = await open({ device, hasJob: false });
        await Promise.all([earlier.room.actions.add(1), vi.advanceTimersByTimeAsync(1000)]);
        await leave(earlier);
        return open({ device, login });
      }

      test('D53c: runs no second job', async () => {
        const { open, running, starts } = await openRoom(seed, 1);
        const page = await revisit(open);
        await vi.advanceTimersByTimeAsync(OUTAGE_MS);
        expect(starts()).toEqual([1, 0, 0]);
        await setLogin([page], 'working');
        expect(running()).toEqual([true, false, false]);
      });

      test('D53c: runs the job if nobody else does', async () => {
        const { open } = await openRoom(seed, 0);
        const page = await revisit(open);
        await vi.advanceTimersByTimeAsync(OUTAGE_MS);
        expect(page).toMatchObject({ isRunning: true, starts: 1 });
      });
    },
  );

  test('D53: the job of a user who signs out moves to a page that is still in', async () => {
    const { pages, running } = await openRoom(seed, 2);
    await setLogin([pages[0]], 'failing');
    expect(running()).toEqual([false, true]);
  });

  test('D53: a user who is out alone gives way to a newcomer, even after a deploy', async () => {
    const { site, pages, open, running } = await openRoom(seed, 1);
    await setLogin(pages, 'failing');
    await site.deploy();
    await open();
    await vi.advanceTimersByTimeAsync(15_000);
    expect(running()).toEqual([false, true]);
  });

  test('D53: the last page out keeps the job, and passes it on when it closes', async () => {
    const { pages, running } = await openRoom(seed, 2);
    for (const page of pages) await setLogin([page], 'failing');
    expect([running(), pages[1].starts]).toEqual([[false, true], 1]);

    await leave(pages[1]);
    expect(running()).toEqual([true, false]);
  });

  test('D53: a page that stands by runs its job once the server is gone too', async () => {
    const { site, pages, running } = await openRoom(seed, 2);
    await setLogin([pages[0]], 'failing');
    expect(running()).toEqual([false, true]);

    site.kill();
    await leave(pages[1]);
    expect(running()).toEqual([true, false]);
  });

  test('D53: a sole job goes on, beside a page without one', async () => {
    const { pages, open } = await openRoom(seed, 1);
    await open({ hasJob: false });
    for (const page of pages) await setLogin([page], 'failing');
    expect(pages[0]).toMatchObject({ isRunning: true, starts: 1 });
  });

  test('D53: tabs of one browser run one job, whichever is out first', async () => {
    const { pages, running, starts } = await openRoom(seed, 2, useVirtualTabs());
    await setLogin([pages[0]], 'failing', 10_000);
    await setLogin(pages, 'failing');
    expect(running()).toEqual([true, false]);
    expect(starts()).toEqual([1, 0]);

    await leave(pages[0]);
    expect(running()).toEqual([false, true]);
  });

  // slow-renewal.io.test.ts has a slow leader beside other pages.
  test.each([
    ['a sole page', 1, 7000],
    ['another page', 2, 2300],
  ])('D53a: a slow renewal by %s does not restart the job', async (_, count, delayMs) => {
    const { pages, running, starts } = await openRoom(seed, count);
    await setLogin([pages.at(-1)], { delayMs }, 10_000);
    await setLogin(pages, 'working', 10_000);
    expect(running()).toEqual([true, false].slice(0, count));
    expect(starts()).toEqual([1, 0].slice(0, count));
  });

  test('D53b: a client that has not been in the room stops no job', async () => {
    const { site, pages } = await openRoom(seed, 1);
    await setLogin(pages, 'failing');

    const socket = new site.WebSocket('wss://app.example/rooms/a');
    const inquiry = { v: 1, pass: 'guess', instance: '!', isRunning: true };
    const onClose = vi.fn();
    socket.addEventListener('open', () => socket.send(JSON.stringify(inquiry)));
    socket.addEventListener('close', ({ reason }) => onClose(reason));
    await vi.advanceTimersByTimeAsync(OUTAGE_MS);

    expect(onClose).toHaveBeenCalledWith('run the job');
    expect(pages[0]).toMatchObject({ isRunning: true, starts: 1 });
  });
});
