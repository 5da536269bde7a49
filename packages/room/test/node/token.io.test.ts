import { setTimeout as sleep } from 'node:timers/promises';
import { type TestContext, test } from 'vitest';
import { createRoomServer } from '../../src/node/index.ts';
import { actions, createFolder, SOON, visitorsOf } from '../server/site.ts';

/**
 * Admits a page, and makes it reconnect `times` with `token`. Resolves to the page's faults once
 * it has been admitted again, which takes another token if that one fails.
 */
async function reconnectWith(
  token: () => string | Promise<string>,
  context: TestContext,
  times = 1,
) {
  let admissions = 0;
  function authorize() {
    admissions += 1;
    return admissions > 1 || { expiresAt: Date.now() + 1000 };
  }
  const directory = createFolder(context);
  const rooms = createRoomServer({ initial: [] as string[], actions, authorize, directory });
  context.onTestFinished(() => rooms.close());
  const { visit } = visitorsOf((await rooms.listen()).port, context);

  let calls = 0;
  const ann = await visit('ann', {
    token: () => (++calls > 1 && calls <= 1 + times ? token() : 'ann'),
  });
  const faults: string[] = [];
  ann.node.addEventListener('fault', ({ code, message }) => {
    if (code.startsWith('websocket')) faults.push(`${code}: ${message}`);
  });

  await context.expect.poll(() => admissions, SOON).toBeGreaterThan(1);
  // The server admits the page before the page knows that, and until then a final call can reject.
  const reachServer = () => ann.actions.add('milk', { final: true }).then(() => 'confirmed');
  await context.expect.poll(reachServer, SOON).toBe('confirmed');
  return faults;
}

test.concurrent('D3g: a token() that hangs is named, and called again', async (context) => {
  const faults = await reconnectWith(() => new Promise(() => undefined), context);
  context
    .expect(faults)
    .toEqual([context.expect.stringMatching(/^websocket-refused: .*token\(\) timed out/)]);
});

test.concurrent('D3g: a token that is too long is named once, but not quoted', async (context) => {
  const faults = await reconnectWith(() => 'x'.repeat(20_000), context, 2);
  context
    .expect(faults)
    .toEqual([context.expect.stringMatching(/^websocket-refused: .*token\(\).* 20000 characters/)]);
  context.expect(faults[0]).not.toContain('xxx');
});

test.concurrent('D3g: a slow, long token within the limits causes no fault', async (context) => {
  const faults = await reconnectWith(() => sleep(6000, 'x'.repeat(16_000)), context);
  context.expect(faults).toEqual([]);
});
