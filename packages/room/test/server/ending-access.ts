// Deleted rooms and ended sessions. These also run on PostgreSQL.
import { setTimeout as sleep } from 'node:timers/promises';
import { memoryStore } from '@doyen/core/store';
import { test } from 'vitest';
import { wrapStore } from '../../src/server/ownership.ts';
import { SOON, type StartSite } from './site.ts';

export function endingAccessTests(start: StartSite): void {
  test.concurrent('D6a, D6b: a deleted room stays closed across a deploy, until it is refilled', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const ann = await site.visit('ann');
    await ann.actions.add('private', { final: true });
    await ann.node.leave();
    // A second deletion must not remove the first one's marker.
    for (const _ of [1, 2]) await site.ask('delete');
    await site.deploy();

    const removed = { code: 'removed', message: expect.stringMatching(/deleted.*refill: true/) };
    for (const user of ['ann', 'bob'])
      await expect(site.visit(user)).rejects.toMatchObject(removed);
    expect(await site.ask('reports')).toContainEqual(
      expect.objectContaining({ cluster: 'list', message: removed.message }),
    );
    expect(await site.ask('stored')).not.toMatch(/private|list/);
    await expect.poll(() => site.ask('timers'), SOON).toBe(0);

    await site.ask('deleteForRefill');
    await site.visit('ann');
    const bob = await site.visit('bob');
    await expect.poll(() => bob.value, SOON).toEqual(['private']);
  });

  test.concurrent('D6c: a page that returns to a deleted room can forget its copy', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const store = memoryStore();
    const ann = await site.visit('ann', { store });
    await ann.actions.add('private', { final: true });
    await ann.node.leave();
    await site.ask('delete');

    // The server answers long before this disk does.
    const slow = wrapStore(store, (operation) => sleep(300).then(operation));
    const returned = await site.join('ann', { store: slow });
    const failure = await new Promise((resolve) => {
      returned.node.addEventListener('statechange', ({ error }) => error && resolve(error));
    });
    expect([failure, returned.value]).toMatchObject([{ code: 'removed' }, ['private']]);

    await returned.forget();
    await expect(site.join('ann', { store })).rejects.toMatchObject({ code: 'removed' });
  });

  test.concurrent('D3h: a page whose session has ended stops reading and writing', async (context) => {
    const { expect } = context;
    const site = await start(context);
    await site.ask('hurryRechecks');
    const [ann, bob] = [await site.visit('ann'), await site.visit('bob')];
    await site.ask('setSession', ['bob', 'ended']);

    await expect.poll(() => bob.events, SOON).toContain('access-denied');
    await ann.actions.add('later', { final: true });
    await expect(bob.actions.add('forbidden', { final: true })).rejects.toThrow();
    expect([ann.value, ann.events, bob.value]).toEqual([['later'], [], []]);
  });

  test.concurrent('D3h: an outage of the login service and a short-lived token cost no call', async (context) => {
    const { expect } = context;
    const site = await start(context);
    await site.ask('hurryRechecks');
    const ann = await site.visit('ann');
    const checks = async () => (await site.ask('requests')).length;

    await site.ask('setSession', ['ann', 'down']);
    const before = await checks();
    await expect.poll(checks, SOON).toBeGreaterThan(before + 1);
    await ann.actions.add('in the outage', { final: true });
    expect(await site.ask('errors')).toContain('The login server is down');

    await site.ask('setSession', ['ann', 'renewed']);
    await expect.poll(() => site.ask('sessionOf', 'ann'), SOON).toBe(null);
    await ann.actions.add('after renewing', { final: true });
    await sleep(500);
    expect([ann.value, ann.events]).toEqual([['in the outage', 'after renewing'], []]);
  });
}
