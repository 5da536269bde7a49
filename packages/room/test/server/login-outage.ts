// What a real server adds to the stories in login-outage.io.test.ts, which run in virtual time.
import { once } from 'node:events';
import { test } from 'vitest';
import type { Site, StartSite } from './site.ts';

const EVENTUALLY = { timeout: 60_000, interval: 100 };

/** A page with a job, whose permissions last a second. */
async function openPage(site: Pick<Site, 'visit'>, id: string) {
  const page = { isSignedIn: true, isRunning: false };
  const room = await site.visit(id, {
    token: () => (page.isSignedIn ? 'brief' : Promise.reject(new Error('Failed to fetch'))),
  });

  void room.node.leadership.lead(({ signal }) => {
    page.isRunning = true;
    signal.onabort = () => (page.isRunning = false);
  });
  return page;
}

export function loginOutageTests(start: StartSite): void {
  test('D53: the room of a user who is out closes, and a newcomer gets her job after a deploy', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const ann = await openPage(site, 'ann');
    await expect.poll(() => ann.isRunning, EVENTUALLY).toBe(true);

    ann.isSignedIn = false;
    await expect.poll(() => site.ask('timers'), EVENTUALLY).toBe(0);
    await expect.poll(() => ann.isRunning, EVENTUALLY).toBe(true);

    await site.deploy();
    const bob = await openPage(site, 'bob');
    await expect.poll(() => [ann.isRunning, bob.isRunning], EVENTUALLY).toEqual([false, true]);
  });

  test('D53b: a client that has not been in the room learns nothing', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const ann = await openPage(site, 'ann');
    await expect.poll(() => ann.isRunning, EVENTUALLY).toBe(true);
    async function inquire(fields: object) {
      const inquiry = { v: 1, pass: 'guess', instance: '!', isRunning: true, ...fields };
      const { socket } = await site.intrude([JSON.stringify(inquiry)]);
      return String(await once(socket, 'close'));
    }

    expect(await inquire({})).toBe('1000,run the job');
    expect(await inquire({ pass: 1 })).toBe('4400,invalid ticket');
  });
}
