import { createServer } from 'node:http';
import { describe, expect, type TestContext, test, vi } from 'vitest';
import { FAILING_HOOKS, watchProcess } from '../../../../test-support/failing-hooks.ts';
import { createRoomServer, type RoomServerOptions } from '../../src/node/index.ts';
import { actions, createFolder, knock, visitorsOf } from '../server/site.ts';

type Options = Partial<RoomServerOptions<string[], typeof actions>>;

const LIST = { initial: [] as string[], actions, authorize: () => true };
const SOON = { timeout: 30_000 };

async function start(context: TestContext, options: Options) {
  const rooms = createRoomServer({ ...LIST, directory: createFolder(context), ...options });
  context.onTestFinished(() => rooms.close());
  return { rooms, ...visitorsOf((await rooms.listen()).port, context) };
}

/** Saves a room with one item, and shuts its server down. Returns the folder. */
async function saveRoom(context: TestContext): Promise<string> {
  const directory = createFolder(context);
  const { rooms, visit } = await start(context, { directory });
  const ann = await visit('ann');
  await ann.actions.add('milk', { final: true });
  await ann.node.leave();
  await rooms.close();
  return directory;
}

describe.each(Object.entries(FAILING_HOOKS))('a hook that %s', (_, hook) => {
  test.for<[string, Options, answer: unknown]>([
    ['authorize', { authorize: hook }, 1013],
    ['address', { address: hook }, 'greeted'],
    ['onChange', { onChange: hook }, 'greeted'],
    ['migrate', { version: 1, migrate: hook }, 1013],
  ])('D34a: %s is reported, even if onError fails too', async ([, options, answer], context) => {
    const directory = await saveRoom(context);
    const { crashes, lines } = watchProcess();
    const site = await start(context, { ...options, directory, onError: () => hook() });
    expect((await knock(site, {})).answer).toBe(answer);

    await vi.waitUntil(() => lines.length + crashes.length > 0, SOON);
    expect(crashes).toHaveLength(0);
    expect(lines.slice(0, 2)).toEqual([
      expect.not.stringContaining('onError failed'),
      expect.stringContaining('onError failed'),
    ]);
  });

  test('D34a: an action fails only its call', async (context) => {
    const { crashes } = watchProcess();
    const { visit } = await start(context, { actions: { ...actions, ignore: hook } });
    const ann = await visit('ann');

    await expect(ann.actions.ignore(1, { final: true })).rejects.toBeDefined();
    expect(await ann.actions.add('milk', { final: true })).toBe(1);
    expect(crashes).toHaveLength(0);
  });

  test("D34a: the database's query() is reported", async (context) => {
    const { crashes, lines } = watchProcess();
    const database = { query: hook, on: () => undefined, off: () => undefined };
    const rooms = createRoomServer({ ...LIST, database });
    context.onTestFinished(() => rooms.close());
    rooms.attach(createServer());

    await vi.waitUntil(() => lines.length + crashes.length > 0, SOON);
    await rooms.close();
    expect(crashes).toHaveLength(0);
  });
});
