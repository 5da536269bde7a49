// What an application needs around its rooms: its login, its own tables, and deleting.
import { setTimeout as sleep } from 'node:timers/promises';
import { CLOSE } from '@doyen/core/internal/network';
import { roomIdOf } from '@doyen/core/websocket';
import { test } from 'vitest';
import { createSecret } from '../../src/index.ts';
import { knock, ONLY_MARKER, type Site, SOON, type StartSite } from './site.ts';

interface Call {
  readonly value: string[];
  readonly startedAt: number;
  /** Missing unless the call has succeeded. */
  readonly endedAt?: number;
}

const callsOf = (site: Site): Promise<Call[]> => site.ask('changes');
const savedBy = async (site: Site) => (await callsOf(site)).findLast((call) => call.endedAt)?.value;

export function applicationTests(start: StartSite): void {
  test.concurrent('D31: authorize gets the headers, and the name of a public room only', async (context) => {
    const { expect } = context;
    const site = await start(context);
    await knock(site, { token: 'anyone' }, { headers: { cookie: 'id=1' }, address: '192.0.2.7' });
    await site.visit('ann', { secret: createSecret() });
    const [open, hidden] = await site.ask('requests');
    expect(open).toMatchObject({
      ...{ roomId: roomIdOf('list'), cluster: 'list', address: '192.0.2.7' },
      headers: { cookie: 'id=1' },
    });
    expect([hidden.token, hidden.cluster]).toEqual(['ann', undefined]);
  });

  test.concurrent('D31a: using room instead of roomId admits nobody and removes nobody', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const ann = await site.visit('ann');

    expect((await knock(site, { token: 'guess' })).answer).toBe(CLOSE.unavailable);
    await expect.poll(() => site.ask('errors'), SOON).toEqual([expect.stringContaining('roomId')]);

    const room = roomIdOf('list');
    for (const who of [{ room }, { room, user: 'ann' }, { room, roomId: room }]) {
      expect(await site.ask('removeMatching', who)).toMatch(/^TypeError.*"room".*roomId/);
    }
    await ann.actions.add('still here', { final: true });
  });

  test.concurrent("D31: another origin cannot use its visitor's cookie, unless it is listed", async (context) => {
    const { expect } = context;
    const site = await start(context);
    /** Returns the cookie that `authorize` has received, or the close code. */
    async function cookieFrom(origin: string, more = {}) {
      const headers = { cookie: 'id=1', ...more };
      const { answer } = await knock(site, { token: 'anyone' }, { origin, headers });
      return answer === 'greeted' ? (await site.ask('requests')).at(-1).headers.cookie : answer;
    }
    const [own, local, other] = [`http://${site.host}`, 'http://localhost:1', 'https://b.example'];
    const proxied = { 'x-forwarded-for': '192.0.2.7' };
    expect(await cookieFrom(own, proxied)).toBe('id=1');
    expect(await cookieFrom(local)).toBe('id=1');
    expect(await cookieFrom(local, proxied)).toBe(4403);
    expect(await cookieFrom(other)).toBe(4403);
    expect(await cookieFrom('null')).toBe(4403);
    await site.deploy({ ORIGINS: '"*"' });
    expect(await cookieFrom(own)).toBe('id=1');
    expect(await cookieFrom(other)).toBe(undefined);
    expect((await site.ask('requests')).at(-1).origin).toBe(other);
    await site.deploy({ ORIGINS: JSON.stringify([other, 'capacitor://localhost']) });
    expect(await cookieFrom(other)).toBe('id=1');
    expect(await cookieFrom('capacitor://localhost')).toBe('id=1');
    expect(await cookieFrom(local)).toBe(4403);
  });

  test.concurrent.for([
    ['working', 1000],
    ['slow', 1500],
  ] as const)(
    'D32: a %s onChange starts at most every %i ms, and gets the last change',
    async ([mode, intervalMs], context) => {
      const { expect } = context;
      const site = await start(context);
      await site.ask('setChangeMode', mode);
      const ann = await site.visit('ann');
      await sleep(1200);
      expect(await callsOf(site)).toEqual([]);
      for (let count = 0; count < 30; count++) await ann.actions.add('x').then(() => sleep(100));
      await ann.node.leave();
      await expect.poll(() => savedBy(site), SOON).toHaveLength(30);
      const calls = await callsOf(site);
      expect(calls[0]).toMatchObject({ roomId: roomIdOf('list'), cluster: 'list' });
      expect(calls.length).toBeGreaterThan(2);
      const gaps = calls.slice(1).map((call, at) => call.startedAt - Number(calls[at]?.startedAt));
      // The wall clock and the timers round differently.
      expect(Math.min(...gaps)).toBeGreaterThan(intervalMs - 5);
    },
  );

  test.concurrent('D32: onChange runs when a used room opens, and names no private room', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const secret = createSecret();
    const ann = await site.visit('ann', { secret });
    await ann.actions.add('kept');
    await ann.node.leave();
    await site.kill();
    await site.deploy();
    await site.visit('bob', { secret });
    await expect.poll(() => savedBy(site), SOON).toEqual(['kept']);
    expect((await callsOf(site))[0]).not.toHaveProperty('cluster');
  });

  test.concurrent('D32: an onChange that throws is retried with the latest value, also in an empty room', async (context) => {
    const { expect } = context;
    const site = await start(context);
    await site.ask('setChangeMode', 'throwing');
    const ann = await site.visit('ann');
    await ann.actions.add('first');
    await expect.poll(() => site.ask('errors'), SOON).toContain('The dashboard is down');
    await ann.actions.add('last');
    await ann.node.leave();
    await sleep(7000);
    await site.ask('setChangeMode', 'working');
    await expect.poll(() => savedBy(site), SOON).toEqual(['first', 'last']);
    await expect.poll(() => site.ask('timers'), SOON).toBe(0);
  });

  test.concurrent('D32: an onChange that hangs delays no call, and is reported and retried', async (context) => {
    const { expect } = context;
    const site = await start(context);
    await site.ask('setChangeMode', 'hanging');
    const ann = await site.visit('ann');
    await ann.actions.add('first');
    await expect.poll(() => callsOf(site), SOON).toHaveLength(1);
    await site.ask('setChangeMode', 'working');
    await ann.actions.add('last', { final: true, timeoutMs: 5000 });
    await expect.poll(() => site.ask('errors'), SOON).toEqual([expect.stringMatching(/^onChange/)]);
    expect(await callsOf(site)).toHaveLength(1);
    await expect.poll(() => savedBy(site), { ...SOON, timeout: 35_000 }).toEqual(['first', 'last']);
  });

  test.concurrent('D34: onError names each room that has the same error, and a private one only by its id', async (context) => {
    const { expect } = context;
    const site = await start(context);
    for (const options of [{}, { cluster: 'other' }, { secret: createSecret() }])
      await (await site.visit('ann', options)).actions.failLater();
    await expect.poll(() => site.ask('reports'), SOON).toHaveLength(3);
    const message = expect.stringContaining('The timer for');
    expect(await site.ask('reports')).toEqual(
      expect.arrayContaining([
        { message, roomId: roomIdOf('list'), cluster: 'list' },
        { message, roomId: roomIdOf('other'), cluster: 'other' },
        { message, roomId: expect.any(String) },
      ]),
    );
  });

  test.concurrent('D35: a refused origin is reported with its cure, at a bounded rate', async (context) => {
    const { expect } = context;
    const site = await start(context);
    for (let count = 0; count < 10; count++)
      await knock(site, {}, { origin: `https://${count}.example` });
    const reports = await site.ask('reports');
    expect(reports).toHaveLength(5);
    expect(reports[0]).toEqual({
      message: expect.stringMatching(/0\.example.*origins.*http_host/),
    });
  });

  test.concurrent.for([
    ['slow', true],
    ['hanging', false],
  ] as const)(
    'D6: deleteRoom() waits a limited time for a %s onChange',
    async ([mode, hasEnded], context) => {
      const { expect } = context;
      const site = await start(context);
      await site.ask('setChangeMode', mode);
      await (await site.visit('ann')).actions.add('gone');
      await expect.poll(() => callsOf(site), SOON).toHaveLength(1);
      expect(await site.ask('delete')).toBe(null);
      expect((await callsOf(site)).map((call) => 'endedAt' in call)).toEqual([hasEnded]);
      // A call that had run for 10 s would have been reported.
      expect(await site.ask('errors')).toEqual([]);
    },
  );

  test.concurrent('D6: deleteRoom() makes open pages fail with removed, and no onChange follows', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const [ann, bob] = [await site.visit('ann'), await site.visit('bob')];
    // A failing onChange is retried, so from now on another call is always pending.
    await site.ask('setChangeMode', 'throwing');
    await ann.actions.add('gone');
    await expect.poll(() => callsOf(site), SOON).not.toEqual([]);
    await site.ask('delete');
    const calls = await callsOf(site);
    for (const room of [ann, bob])
      await expect(room.actions.add('late')).rejects.toMatchObject({ code: 'removed' });
    await expect.poll(() => site.ask('timers'), SOON).toBe(0);
    expect([await callsOf(site), await site.ask('stored')]).toEqual([calls, ONLY_MARKER]);
  });
}
