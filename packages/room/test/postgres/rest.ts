// Rooms that have rested, on two instances that share a database.
import { test } from 'vitest';
import { startNginx } from '../../../../test-support/brokers/nginx.mjs';
import { readSnippet } from '../../../../test-support/snippet.mjs';
import type { prepareProgram } from '../node/process.ts';
import { prepare, untilResting, visitTapped, WITHIN_A_MINUTE } from '../server/rest.ts';
import { type Lifetime, SOON, visitorsOf } from '../server/site.ts';

const SITE = readSnippet('docs/guide/room-operations.md', 'proxy_pass');

export function instanceRestTests(platform: () => ReturnType<typeof prepareProgram>): void {
  async function startInstances(lifetime: Lifetime) {
    const start = await platform();
    async function startInstance() {
      const server = await start(0, {});
      lifetime.onTestFinished(async () => void (await server.kill()));
      return { ...server, ...visitorsOf(server.port, lifetime) };
    }
    const [owner, other] = [await startInstance(), await startInstance()];
    const ann = await visitTapped(owner, 'ann');
    await ann.actions.add('before');
    return { owner, other, ann };
  }

  const leasing = prepare(startInstances);
  test('D50: an owner that has lost its lease sends its pages to the new one', async ({
    expect,
  }) => {
    const { owner, other, ann } = leasing();
    await untilResting(ann);
    owner.freeze();
    const bob = await other.visit('bob');
    await bob.actions.add('bob', { final: true });
    owner.resume();
    // Ann makes no call, so no failed write tells the old owner that the room has moved.
    await expect
      .poll(() => [ann.value, ann.status], SOON)
      .toEqual([['before', 'bob'], 'connected']);
    expect(await ann.actions.add('ann', { final: true })).toBe(3);
    await expect.poll(() => bob.value, SOON).toEqual(['before', 'bob', 'ann']);
  });

  const forwarding = prepare(async (lifetime) => {
    const { other, ann } = await startInstances(lifetime);
    const proxy = await startNginx(SITE.replace(/:878[78]/g, `:${other.port}`));
    lifetime.onTestFinished(() => proxy.close());
    return { other, ann, bob: await visitTapped(visitorsOf(proxy.port, lifetime), 'bob') };
  });
  test("D50: keepalives and calls pass through the guide's proxy and a second instance", async ({
    expect,
  }) => {
    const { other, ann, bob } = forwarding();
    await untilResting(ann, bob);
    await expect.poll(bob.wire.hasKeptAlive, WITHIN_A_MINUTE).toBe(true);
    expect(await other.ask('stats')).toMatchObject({ rooms: 0, forwarded: 1 });
    await bob.actions.add('after', { final: true });
    await expect.poll(() => ann.value, SOON).toEqual(['before', 'after']);
    expect([...ann.statuses, ...bob.statuses]).not.toContain('provisional');
  });
}
