// What becomes of a room's timers once everybody has left. These also run on PostgreSQL.
import { setTimeout as sleep } from 'node:timers/promises';
import { withResolvers } from '@doyen/core/internal';
import { type TestContext, test } from 'vitest';
import { WebSocket } from 'ws';
import { type Site, SOON, type StartSite } from './site.ts';

type Visit = Awaited<ReturnType<Site['visit']>>;

const MINUTE_MS = 60_000;

export function emptyRoomTests(start: StartSite): void {
  async function abandon(context: TestContext, act: (room: Visit) => unknown, options = {}) {
    const site = await start(context);
    const ann = await site.visit('ann', options);
    await act(ann);
    await ann.node.leave();
    return {
      ...site,
      closed: (timeout = SOON.timeout) =>
        context.expect.poll(() => site.ask('timers'), { ...SOON, timeout }).toBe(0),
      reported: async () => (await site.ask('changes')).at(-1)?.value,
    };
  }

  // The room rests during this wait.
  test.concurrent('D5a: a timer fires 20 s after everybody has left, and then the room closes', async (context) => {
    const site = await abandon(context, ({ actions }) => actions.addLater(20_000));
    await site.closed(20_000 + SOON.timeout);
    context.expect(await site.reported()).toEqual(['timer']);
    context.expect(await site.ask('errors')).toEqual([]);
  });

  test.concurrent('D5a: a timer counts if a page sets it as it leaves', async (context) => {
    const sent = withResolvers<void>();
    class Tapped extends WebSocket {
      override send(data: string) {
        super.send(data);
        if (Buffer.from(data).includes('addLater')) sent.resolve();
      }
    }
    const leaveUnanswered = ({ actions }: Visit) =>
      Promise.race([actions.addLater(8000), sent.promise]);
    const site = await abandon(context, leaveUnanswered, { WebSocket: Tapped });
    await site.closed(8000 + SOON.timeout);
    context.expect(await site.reported()).toEqual(['timer']);
  });

  test.concurrent('D5a: a timer fires after the page that has led since a deploy leaves', async (context) => {
    const site = await start(context);
    const ann = await site.visit('ann');
    await site.deploy();
    await ann.actions.addLater(8000);
    await context.expect.poll(() => ann.status, SOON).toBe('connected');
    await context.expect.poll(() => site.ask('stored'), SOON).toContain('addLater');
    await ann.node.leave();

    const reported = async () => (await site.ask('changes')).at(-1)?.value;
    await context.expect
      .poll(reported, { ...SOON, timeout: 8000 + SOON.timeout })
      .toEqual(['timer']);
  });

  test.concurrent('D5a: a repeating timer does not keep an abandoned room open', async (context) => {
    const site = await abandon(context, ({ actions }) => actions.tick(4500));
    await site.closed();
    context.expect(await site.reported()).toEqual(['tick']);
  });

  test.concurrent('D5a: a timer that has been canceled does not keep the room open', async (context) => {
    const site = await abandon(context, async ({ actions }) => {
      await actions.addLater(14 * MINUTE_MS);
      await actions.cancelLater(7000);
    });
    await site.closed(7000 + SOON.timeout);
  });

  test.concurrent('D5: an empty room has no timers, and a distant one waits for the next visitor', async (context) => {
    const { expect } = context;
    const site = await abandon(context, ({ actions }) => actions.addLater(16 * MINUTE_MS));
    await site.closed();
    const stored = await site.ask('stored');
    await sleep(4500);
    expect(await site.ask('stored')).toBe(stored);

    await site.deploy({ DAYS: '1' });
    const bob = await site.visit('bob');
    await expect.poll(() => bob.value, SOON).toEqual(['timer']);
  });

  test.concurrent('D5a: a room that waits for a timer admits visitors, and holds up no deploy or deletion', async (context) => {
    const { expect } = context;
    const site = await abandon(context, ({ actions }) => actions.addLater(14 * MINUTE_MS));
    await sleep(7000);
    expect(await site.ask('timers')).toBeGreaterThan(0);
    await site.deploy();

    const bob = await site.visit('bob');
    await bob.node.leave();
    await sleep(7000);
    const cat = await site.visit('cat');
    await cat.actions.add('cat', { final: true });
    await cat.node.leave();

    await site.ask('delete');
    await site.closed();
    expect(await site.ask('errors')).toEqual([]);
  });
}
