// What depends on how a server finds, claims and stores its rooms. These also run on PostgreSQL.
import { test } from 'vitest';
import { SOON, type StartSite, ticket } from './site.ts';

export function storageTests(start: StartSite): void {
  test.concurrent('D1: visitors who never meet share one state, across a deploy, a migration and a year', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const seen: string[] = [];
    for (const user of ['ann', 'bob', 'ann', 'cat', 'bob']) {
      if (user === 'cat') await site.deploy();
      const room = await site.visit(user);
      expect([room.value, room.online, room.status]).toEqual([seen, [user], 'connected']);
      await room.actions.add(user);
      seen.push(user);
      expect(room.events).toEqual([]);
      await room.node.leave();
    }
    await site.deploy({ VERSION: '1', DAYS: '366' });
    const dan = await site.visit('dan', { version: 1 });
    expect(`${dan.value}`).toBe('ANN,BOB,ANN,CAT,BOB');
  });

  test.concurrent('D2: a visitor during an outage is provisional, and the server catches up', async (context) => {
    const { expect } = context;
    const site = await start(context);
    await (await site.visit('ann')).node.leave();
    await site.kill();
    const ann = await site.visit('ann');
    await ann.actions.add('offline');
    expect([ann.status, ann.unreachable]).toEqual(['provisional', 0]);
    await site.deploy();
    await expect.poll(() => ann.status, SOON).toBe('connected');
    await ann.node.leave();
    expect((await site.visit('bob')).value).toEqual(['offline']);
  });

  test.concurrent.for([
    ['storage-corrupt', 'setEpoch', 'junk', '9'],
    ['outdated-version', 'setEpoch', '{"format":2}', '9'],
    ['storage-failed', 'setStorageDown', true, false],
  ] as const)(
    'D5: after %s, visitors carry on until the node has been replaced',
    async ([code, command, bad, good], context) => {
      const { expect } = context;
      const site = await start(context);
      const ann = await site.visit('ann');
      await ann.actions.add('ann');
      // Calls do not wait for the election, and until that ends, the server has no epoch to damage.
      await expect.poll(() => ann.node.leadership.current?.id, SOON).toBe('doyen:server');
      await (await site.visit('bob')).node.leave();
      await ann.node.leave();
      await site.deploy();
      await site.ask(command, bad);
      const bob = await site.visit('bob');
      await bob.actions.add('bob');
      expect(bob.status).toBe('provisional');
      expect(await site.ask('errors')).toContain(code);
      await site.ask(command, good);
      await expect.poll(() => bob.status, SOON).toBe('connected');
      expect((await site.visit('cat')).value).toEqual(['ann', 'bob']);
    },
  );

  test.concurrent.for(['failing', 'hanging'])(
    'D20: %s storage confirms nothing, and is an ordinary outage',
    async (how, context) => {
      const { expect } = context;
      const site = await start(context);
      const ann = await site.visit('ann');
      await ann.actions.add('first');
      await site.ask('setStorageDown', how);
      await ann.actions.add('unsaved');
      expect(ann.status).toBe('provisional');
      await expect.poll(() => site.ask('errors'), SOON).toContain('storage-failed');
      await site.ask('setStorageDown', false);
      await expect.poll(() => ann.status, SOON).toBe('connected');
      expect(await site.ask('stored')).toContain('unsaved');
    },
  );

  test.concurrent('D6b: with refill, a deleted room is empty until a device brings its copy back', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const ann = await site.visit('ann');
    await ann.actions.add('kept');
    await ann.node.leave();
    expect(await site.ask('delete', crypto.randomUUID())).toContain('roomIdOf(cluster)');
    await site.ask('deleteForRefill');
    await expect.poll(() => site.ask('timers'), SOON).toBe(0);
    expect(await site.ask('stored')).toBe('[]');
    const bob = await site.visit('bob');
    expect(bob.value).toEqual([]);
    await site.visit('ann');
    await expect.poll(() => bob.value, SOON).toEqual(['kept']);
  });

  test.concurrent('D3, D7: refused clients leave neither data nor timers', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const statusOf = async (name: string) =>
      (await fetch(`http://${site.host}/rooms/${name}`)).status;
    expect(await Promise.all(['list', 'x'.repeat(129), '%ff', ''].map(statusOf))).toEqual([
      426, 404, 404, 404,
    ]);
    const cases: [number, ...Parameters<typeof site.intrude>][] = [
      [4408, []],
      [4400, ['junk']],
      [4400, [new Uint8Array(9)]],
      [4400, [ticket({ token: 'x'.repeat(20_000) })]],
      [4400, [ticket({ token: ['ann'] })]],
      [4400, [ticket({ token: 'ann', cluster: 'other', key: 'list' })]],
      [4400, [ticket({ token: 'hang' }), ticket({ token: 'ann' })]],
      [4401, [ticket({})]],
      [4403, [ticket({ token: 'ann' })], { origin: 'https://evil.example' }],
      [1013, [ticket({ token: 'throw' })]],
      [1013, [ticket({ token: 'hang' })]],
      [1013, [ticket({ token: 'response' })]],
    ];
    const codes = cases.map(async ([, ...args]) => (await site.intrude(...args)).code);
    expect(await Promise.all(codes)).toEqual(cases.map(([code]) => code));
    expect(await site.ask('stored')).toBe('[]');
    // On PostgreSQL, a lease's renewal may be under way.
    await expect.poll(() => site.ask('timers')).toBe(0);
    await site.deploy({ IS_OPEN: '1' });
    expect(await site.ask('stored')).toContain(
      'authorize must be a function that checks the token',
    );
  });

  // On PostgreSQL, each of these sockets waits for a lookup of the room's owner.
  test.concurrent('D7: silent sockets lock nobody out', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const first = await site.intrude([]);
    await Promise.all(Array.from({ length: 255 }, () => site.intrude([])));
    const ann = await site.visit('ann');
    expect(ann.status).toBe('connected');
    // workerd has sent the code, but keeps the connection of a silent socket open for a while.
    first.socket.terminate();
    expect(await first.code).toBe(4503);
  });
}
