import { test } from 'vitest';
import { createRoomServer } from '../../src/node/index.ts';
import { createFolder, SOON, visitorsOf } from '../server/site.ts';

test('D51: a deploy causes no fault, unless the server stays away', async (context) => {
  const { expect } = context;
  const directory = createFolder(context);
  const actions = { add: (list: string[], item: string) => list.push(item) };
  async function start(port: number) {
    const rooms = createRoomServer({
      initial: [] as string[],
      actions,
      directory,
      authorize: () => true,
    });
    context.onTestFinished(() => rooms.close());
    return { rooms, ...(await rooms.listen({ port })) };
  }

  const first = await start(0);
  const ann = await visitorsOf(first.port, context).visit('ann');
  await ann.actions.add('before');
  await first.rooms.close();
  const second = await start(first.port);
  await ann.actions.add('after', { final: true });
  expect(ann.events).toEqual([]);

  await second.rooms.close();
  await expect.poll(() => ann.events, SOON).toContain('websocket-unreachable');
});
