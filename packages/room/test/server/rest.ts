// Everything works in a room that has rested. Each test has a room of its own, because it ends the
// rest.
import { afterAll, beforeAll, test, vi } from 'vitest';
import { type Lifetime, ONLY_MARKER, type Site, SOON, type StartSite } from './site.ts';
import { tapWire } from './wire.ts';

export const WITHIN_A_MINUTE = { timeout: 60_000, interval: 100 };

/**
 * Runs `setUp` before the suite's first test, and returns a getter for its result. A room takes
 * about 15 s to rest, and Vitest runs only a few tests at a time, so rooms that the tests opened
 * themselves would wait in turn.
 */
export function prepare<Fixture>(setUp: (lifetime: Lifetime) => Promise<Fixture>): () => Fixture {
  const cleanUps: (() => unknown)[] = [];
  let fixture: Fixture;
  beforeAll(async () => {
    fixture = await setUp({ onTestFinished: (cleanUp) => cleanUps.unshift(cleanUp) });
  });
  afterAll(async () => {
    for (const cleanUp of cleanUps) await cleanUp();
  });
  return () => fixture;
}

/** Joins with a tapped `wire`, and records every status from then on. */
export async function visitTapped(
  site: Pick<Site, 'visit'>,
  user: string,
  options: Parameters<Site['visit']>[1] = {},
) {
  const wire = tapWire();
  const room = await site.visit(user, { ...options, WebSocket: wire.WebSocket });
  const statuses = new Set([room.status]);
  room.subscribe(() => statuses.add(room.status));
  return Object.assign(room, { wire, statuses });
}

export function untilResting(...pages: Awaited<ReturnType<typeof visitTapped>>[]): Promise<void> {
  return vi.waitFor(() => {
    const awake = pages.find(({ wire }) => !wire.isResting());
    if (awake) throw new Error(`The socket of ${awake.user} is not resting`);
  }, WITHIN_A_MINUTE);
}

export function restTests(start: StartSite): void {
  const prepareRoom = (optionsOfAnn = {}) =>
    prepare(async (lifetime) => {
      const site = await start(lifetime);
      const ann = await visitTapped(site, 'ann', { ...optionsOfAnn, presence: { tool: 'lasso' } });
      const bob = await visitTapped(site, 'bob');
      await ann.actions.add('before');
      return { site, ann, bob };
    });

  // These three start a long wait, so they come first, and the others run meanwhile.
  const vanishing = prepareRoom();
  test('D50a: a page that vanishes silently is no longer online', async ({ expect }) => {
    const { ann, bob } = vanishing();
    await untilResting(ann, bob);
    expect(ann.online).toContain('bob');
    bob.wire.cut();
    // Nobody hears this. It only keeps the page from reconnecting.
    await bob.node.leave();
    await expect.poll(() => ann.online, { ...SOON, timeout: 45_000 }).toEqual(['ann']);
    expect(ann.statuses).not.toContain('provisional');
  });

  const timing = prepareRoom();
  test("D50: an action's timer fires", async ({ expect }) => {
    const { ann, bob } = timing();
    let length: number;
    // Each stall of a busy machine postpones the rest, so a timer can fire too early to prove
    // anything.
    do {
      length = ann.value.length;
      await ann.actions.addLater(25_000);
      await untilResting(ann, bob);
    } while (ann.value.length > length);
    for (const page of [ann, bob])
      await expect.poll(() => page.value.slice(length), WITHIN_A_MINUTE).toEqual(['timer']);
  });

  const expiring = prepareRoom({ token: () => 'expiring' });
  test('D50: a page is authorized again at expiresAt', async ({ expect }) => {
    const { site, ann, bob } = expiring();
    const countRequests = async () => (await site.ask('requests')).length;
    // Each of Ann's permissions lasts 30 s, so one expires after the rest, however late that
    // begins.
    await untilResting(ann, bob);
    const requestCount = await countRequests();
    const socketCount = ann.wire.socketCount();
    await expect.poll(ann.wire.socketCount, WITHIN_A_MINUTE).toBeGreaterThan(socketCount);
    await expect.poll(countRequests, SOON).toBeGreaterThan(requestCount);
    await bob.actions.add('after');
    await expect.poll(() => ann.value, SOON).toEqual(['before', 'after']);
    expect([...ann.statuses, ...bob.statuses]).not.toContain('provisional');
    expect(ann.events).toEqual([]);
  });

  const calling = prepareRoom();
  test('D50: a call reaches every page over the sockets that have rested', async ({ expect }) => {
    const { ann, bob } = calling();
    await untilResting(ann, bob);
    const countSockets = () => ann.wire.socketCount() + bob.wire.socketCount();
    const socketCount = countSockets();
    expect(await ann.actions.add('after', { final: true })).toBe(2);
    await expect.poll(() => bob.value, SOON).toEqual(['before', 'after']);
    expect(countSockets()).toBe(socketCount);
    expect([...ann.statuses, ...bob.statuses]).not.toContain('provisional');
  });

  const pointing = prepareRoom();
  test('D50: presence is kept, and a change arrives', async ({ expect }) => {
    const { ann, bob } = pointing();
    await untilResting(ann, bob);
    const seen = () => bob.presence.others.map(({ value }) => value);
    expect(seen()).toEqual([{ tool: 'lasso' }]);
    ann.presence.update({ tool: 'eraser' });
    await expect.poll(seen, SOON).toEqual([{ tool: 'eraser' }]);
  });

  const joining = prepareRoom();
  test('D50: a newcomer gets the state and the presence, and everyone is online', async ({
    expect,
  }) => {
    const { site, ann, bob } = joining();
    await untilResting(ann, bob);
    const cat = await site.visit('cat');
    expect([cat.value, cat.status]).toEqual([['before'], 'connected']);
    await expect
      .poll(() => cat.presence.others, SOON)
      .toMatchObject([{ value: { tool: 'lasso' } }]);
    for (const page of [ann, bob, cat])
      await expect.poll(() => page.online.toSorted(), SOON).toEqual(['ann', 'bob', 'cat']);
  });

  const removing = prepareRoom();
  test('D50: removeMembers() stops a page, and the others see it go', async ({ expect }) => {
    const { site, ann, bob } = removing();
    await untilResting(ann, bob);
    await site.ask('remove', 'bob');
    await expect.poll(() => [bob.node.state, ann.online], SOON).toEqual(['failed', ['ann']]);
    await expect(bob.actions.add('late')).rejects.toMatchObject({ code: 'removed' });
    expect(await ann.actions.add('after', { final: true })).toBe(2);
  });

  const deleting = prepareRoom();
  test('D50: deleteRoom() stops every page, and leaves a marker but no timers', async ({
    expect,
  }) => {
    const { site, ann, bob } = deleting();
    await untilResting(ann, bob);
    await site.ask('delete');
    for (const page of [ann, bob]) {
      await expect.poll(() => page.node.state, SOON).toBe('failed');
      await expect(page.actions.add('late')).rejects.toMatchObject({ code: 'removed' });
    }
    await expect.poll(() => site.ask('timers'), SOON).toBe(0);
    expect(await site.ask('stored')).toBe(ONLY_MARKER);
  });

  const deploying = prepareRoom();
  test('D50: pages reconnect after a deploy, and none becomes provisional', async ({ expect }) => {
    const { site, ann, bob } = deploying();
    await untilResting(ann, bob);
    const stoppedAt = performance.now();
    await site.deploy();
    const downMs = performance.now() - stoppedAt;
    for (const token of ['ann', 'bob'])
      await expect
        .poll(() => site.ask('requests'), SOON)
        .toContainEqual(expect.objectContaining({ token }));
    await ann.actions.add('after');
    await expect.poll(() => bob.value, SOON).toEqual(['before', 'after']);
    // If a busy machine takes longer to start the server, that is an outage, with or without a
    // rest.
    if (downMs < 3000) expect([...ann.statuses, ...bob.statuses]).not.toContain('provisional');
  });

  const cutting = prepareRoom();
  test('D50: a call on a socket that has died silently is confirmed within 7 s', async ({
    expect,
  }) => {
    const { ann, bob } = cutting();
    await untilResting(ann, bob);
    ann.wire.cut();
    expect(await ann.actions.add('after', { timeoutMs: 7000 })).toBe(2);
    await expect.poll(() => bob.value, SOON).toEqual(['before', 'after']);
    expect([...ann.statuses, ...bob.statuses]).not.toContain('provisional');
  });

  const idling = prepareRoom();
  test('D50: the server answers keepalives, and their pages stay online', async ({ expect }) => {
    const { ann, bob } = idling();
    await untilResting(ann, bob);
    for (const page of [ann, bob]) {
      await expect.poll(page.wire.hasKeptAlive, WITHIN_A_MINUTE).toBe(true);
      expect(page.online.toSorted()).toEqual(['ann', 'bob']);
    }
  });
}
