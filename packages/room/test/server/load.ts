// These tests keep a core busy, so they run one at a time.
import { once } from 'node:events';
import { REPLICATION_CHANNEL, SERVER_ID } from '@doyen/core/internal';
import { test } from 'vitest';
import { costlyCall, packedCall, partsOf } from '../fuzz/transfers.ts';
import { knock, SOON, type StartSite, ticket } from './site.ts';

const MiB = 1024 * 1024;

export function loadTests(start: StartSite): void {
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

  test('D33: oversized messages are not parsed, and are reported at a bounded rate', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const bob = await site.visit('bob');
    const attacks = [
      packedCall('room', { kind: 'calls', id: 1, bytes: 15 * MiB }),
      [costlyCall('room', 12 * MiB)],
      partsOf('room', { kind: 'fetched', id: 3 }, costlyCall('room', 7 * MiB)),
    ];
    for (const packets of attacks) {
      for (const data of packets)
        bob.node.engine.send({
          channel: REPLICATION_CHANNEL,
          to: SERVER_ID,
          instance: null,
          data,
          epoch: 0,
        });
      // The answer to this call shows that the server has handled the packets before it. The call
      // is one that fails, so that the room still counts as unused for the next attack.
      await expect(bob.actions.fail(undefined, { final: true })).rejects.toThrow('Failed');
    }
    expect(await site.ask('longestParsed')).toBeLessThan(64 * 1024);
    expect(await site.ask('errors')).toEqual(['violation', 'violation', 'violation']);

    const eve = await knock(site, { token: 'eve', user: 'eve' });
    eve.socket.send(new Uint8Array(100_000));
    await eve.code;
    await expect.poll(() => site.ask('errors'), SOON).toHaveLength(4);
  });
}

export function fullRoomTest(start: StartSite): void {
  test('D23, D33: a full room is filled by the largest calls, and restored from a copy', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const ann = await site.visit('ann');
    const items = [MiB - 500, MiB - 2, MiB - 2, MiB - 2].map((length) => 'x'.repeat(length));
    await Promise.all(items.map((item) => ann.actions.add(item, { final: true })));
    await ann.node.leave();
    await site.ask('deleteForRefill');
    await (await site.visit('ann')).actions.add('last');
    const bob = await site.visit('bob');
    await expect.poll(() => bob.value.length, SOON).toBe(5);
    expect([ann.events, await site.ask('errors')]).toEqual([[], []]);
  });
}
