// The tests without a server are in demo/e2e/board.spec.ts and board-edits.spec.ts.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Page } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { DiskProfiles } from '../../../test-support/browsers/disk-profiles.ts';
import { startWorkerd } from '../../../test-support/programs/workerd.mjs';
import { openSite } from '../../../test-support/site.ts';
import { PATIENTLY } from '../../common/tabs.ts';

const WORKER = `
  import { durableRoom, handleRoom } from '@doyen/room/cloudflare';
  import { definition } from '../definition.ts';
  export class Room extends durableRoom(() => ({ ...definition, authorize: () => true })) {}
  export default { fetch: (request, env) => handleRoom(request, env.ROOMS) };`;

const shows = (page: Page, text: string) =>
  expect.poll(() => page.textContent('body'), PATIENTLY).toContain(text);

it('with a server, a board is seeded once, and opens after its creator has left', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'doyen-board-'));
  const source = { stdin: { contents: WORKER, resolveDir: import.meta.dirname } };
  const workerd = await startWorkerd({ folder, source, objects: { ROOMS: 'Room' } });
  const site = await openSite(new URL('./page.ts', import.meta.url), {
    esbuild: { jsx: 'automatic', loader: { '.css': 'empty' } },
  });
  const browser = new DiskProfiles();
  onTestFinished(async () => {
    await browser.close();
    await Promise.all([workerd.kill(), site.close()]);
    rmSync(folder, { recursive: true });
  });
  const open = async (link: string, prelude = '') => {
    const page = await browser.newPage();
    await page.addInitScript(prelude);
    await page.goto(link);
    return page;
  };

  // Ada creates the link over a login's fragment, but cannot reach the server until she reloads.
  const ada = await open(
    `${site.origin}/?server=ws://127.0.0.1:${workerd.port}#_=_`,
    "if (location.hash === '#_=_') WebSocket = class extends EventTarget { close() {} };",
  );
  await shows(ada, 'Joining the board…');
  const link = await ada.evaluate(() => location.href);
  const bob = await open(link);
  await shows(bob, 'Nobody who has this board is online');
  await ada.reload();
  await shows(bob, '4 cards, 3 arrows · Saved · Connected');
  await bob.getByRole('button', { name: 'Add a card' }).dispatchEvent('click');
  await shows(ada, '5 cards, 3 arrows · Saved · Connected');
  await Promise.all([ada.close(), bob.close()]);

  await shows(await open(link), '5 cards, 3 arrows · Saved · Connected');
  const duplicate = await open(
    link,
    "history.replaceState({ unseeded: location.hash.split('=')[1] }, '')",
  );
  await shows(duplicate, '5 cards, 3 arrows · Saved · Connected');
});
