import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'vitest';
import { WebSocket } from 'ws';
import { createSecret } from '../../src/index.ts';
import { SOON, type StartSite, ticket } from './site.ts';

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
}
