import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'vitest';
import { WebSocket } from 'ws';
import { createSecret } from '../../src/index.ts';
import { SOON, type StartSite } from './site.ts';

const ticket = (fields: object) => JSON.stringify({ v: 1, cluster: 'list', ...fields });

/** Sockets that can go silent without closing, as those of a locked phone do. */
function vanishing() {
  let isDead = false;
  class Vanishing extends WebSocket {
    override send(data: string) {
      if (!isDead) super.send(data);
    }
    override close() {
      if (!isDead) super.close();
    }
  }
  return { options: { WebSocket: Vanishing }, vanish: () => (isDead = true) };
}

export function roomTests(start: StartSite): void {
  test.concurrent('D5: a visitor that vanishes does not keep the server awake, and can return', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const phone = vanishing();
    const ann = await site.visit('ann', phone.options);
    phone.vanish();
    await ann.node.leave();
    await expect.poll(() => site.ask('timers'), { ...SOON, timeout: 45_000 }).toBe(0);
    expect((await site.visit('ann')).status).toBe('connected');
  });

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

  test.concurrent('D1: a deploy in mid-game loses and repeats no call', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const rooms = [await site.visit('ann'), await site.visit('bob'), await site.visit('cat')];
    const expected: string[] = [];
    for (let round = 0; round < 10; round++) {
      const deploying = round === 5 && site.deploy();
      expected.push(...rooms.map(({ user }) => user + round));
      await Promise.all([deploying, ...rooms.map((room) => room.actions.add(room.user + round))]);
    }
    for (const room of rooms)
      await expect.poll(() => room.value.toSorted(), SOON).toEqual(expected.sort());
  });

  test.concurrent('P2: presence passes through the server, also after a deploy, and is not stored', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const ann = await site.visit('ann', { presence: { tool: 'lasso' } });
    const bob = await site.visit('bob');
    const seen = (tool: string) => [{ id: 'ann', user: 'ann', value: { tool } }];
    await expect.poll(() => bob.presence.others, SOON).toEqual(seen('lasso'));
    await site.kill();
    ann.presence.update({ tool: 'eraser' });
    await site.deploy();
    await expect.poll(() => bob.presence.others, SOON).toEqual(seen('eraser'));
    expect(ann.presence.others).toEqual([]);
    expect(await site.ask('stored')).not.toMatch(/lasso|eraser/);
  });

  test.concurrent('D21: locked phones neither hold up the last visitor nor make the room provisional', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const phones = vanishing();
    const gone = [];
    for (const user of ['ann', 'bob', 'cat']) gone.push(await site.visit(user, phones.options));
    const dan = await site.visit('dan');
    phones.vanish();
    await Promise.all(gone.map(({ node }) => node.leave()));
    await dan.actions.add('dan', { timeoutMs: 5000 });
    expect(dan.status).toBe('connected');
  });

  test.concurrent('D1: a visitor whose token is slow gets the state, and not an empty room', async (context) => {
    const { expect } = context;
    const site = await start(context);
    await (await site.visit('ann')).actions.add('ann');
    class Distant extends WebSocket {
      override send(data: string) {
        setTimeout(() => super.send(data), 50);
      }
    }
    const bob = await site.visit('bob', { token: () => sleep(3500, 'bob'), WebSocket: Distant });
    expect(bob.value).toEqual(['ann']);
  });

  test.concurrent('D5: a server that was rolled back does not serve an empty room', async (context) => {
    const { expect } = context;
    const site = await start(context);
    await site.deploy({ VERSION: '1' });
    const ann = await site.visit('ann', { version: 1 });
    await ann.actions.add('ann');
    await ann.node.leave();
    await site.deploy();
    const signal = AbortSignal.timeout(9000);
    await expect(site.visit('bob', { signal })).rejects.toMatchObject({ name: 'TimeoutError' });
    expect(await site.ask('errors')).toContain('outdated-version');
    await site.deploy({ VERSION: '2' });
    expect(`${(await site.visit('bob', { version: 2 })).value}`).toBe('ANN');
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

  test.concurrent('D5: an empty room has no timers, and call.after() waits for the next visitor', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const ann = await site.visit('ann');
    await ann.actions.addLater(9000);
    expect(await site.ask('timers')).toBeGreaterThan(0);
    await ann.node.leave();
    await expect.poll(() => site.ask('timers'), SOON).toBe(0);
    const stored = await site.ask('stored');
    await sleep(4500);
    expect(await site.ask('stored')).toBe(stored);
    const bob = await site.visit('bob');
    await expect.poll(() => bob.value, SOON).toEqual(['timer']);
  });

  test.concurrent.for([
    ['storage-corrupt', 'setEpoch', 'junk', '9'],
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

  test.concurrent('D3a: an expired permission and one stale token cause no fault', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const tokens = ['brief', 'stale', 'brief'];
    const ann = await site.visit('ann', { token: () => tokens.shift() ?? 'ann' });
    await expect
      .poll(() => site.ask('requests'), SOON)
      .toContainEqual(expect.objectContaining({ token: 'ann' }));
    await ann.actions.add('x');
    expect(ann.events).toEqual([]);
  });

  test.concurrent('D3b: a removed user stops, and a check that is under way starts again', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const [ann, eve] = [await site.visit('ann'), await site.visit('eve')];
    const pending = await site.intrude([ticket({ token: 'hang' })]);
    await expect
      .poll(() => site.ask('requests'), SOON)
      .toContainEqual(expect.objectContaining({ token: 'hang' }));
    await site.ask('remove', 'eve');
    expect(await pending.code).toBe(4419);
    await ann.actions.add('after');
    await expect(eve.actions.add('late')).rejects.toMatchObject({ code: 'removed' });
    expect([ann.value, eve.value]).toEqual([['after'], []]);
  });

  test.concurrent('D4: a private room is apart from others of its name, and its URL opens nothing', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const secret = createSecret();
    const sent: string[] = [];
    class Tapped extends WebSocket {
      override send(data: string) {
        sent.push(this.url, Buffer.from(data).toString());
        super.send(data);
      }
    }
    await (await site.visit('ann', { secret, WebSocket: Tapped })).actions.add('private');
    const [{ roomId: room }] = await site.ask('requests');
    const name = `private:${room}`;
    expect(sent[0]).toBe(`ws://${site.host}/rooms/${name}`);
    expect(sent.join()).not.toContain(secret);
    expect((await site.visit('bob', { secret })).value).toEqual(['private']);
    for (const options of [{}, { secret: createSecret() }, { cluster: name }, { cluster: room }])
      expect((await site.visit('eve', { ...options, id: crypto.randomUUID() })).value).toEqual([]);
    for (const key of [undefined, room, new Uint8Array(32).join()])
      expect(await (await site.intrude([ticket({ key, token: 'eve' })], { name })).code).toBe(4400);
  });

  test.concurrent('D6: a deleted room is empty until a device brings its copy back', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const ann = await site.visit('ann');
    await ann.actions.add('kept');
    await ann.node.leave();
    expect(await site.ask('delete', crypto.randomUUID())).toContain('roomIdOf(cluster)');
    await site.ask('delete');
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

  test('D7: a flood is cut off', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const ann = await site.visit('ann');
    const { socket, code } = await site.intrude([ticket({ token: 'eve', user: 'eve' })]);
    await once(socket, 'message');
    socket.send(ticket({ id: 'eve', instance: 'eve' }));
    // On a slow machine, the flood would otherwise be spread over several windows.
    await site.ask('stopClock');
    for (let count = 0; count <= 10_000; count++) socket.send('ping');
    expect(await code).toBe(4429);
    await ann.actions.add('after');
  });
}
