import path from 'node:path';
import { storeFence } from '@doyen/core/fence';
import { fileStore } from '@doyen/core/store';
import { expect, it, onTestFinished } from 'vitest';
import { expectMarkIntact } from '../../../../test-support/formats/fence.ts';
import { emptyFolder, restoreFolder } from '../../../../test-support/formats/restore.ts';
import { ITEMS, joinWithStore, openShop, REMINDER, USER, WAITING } from './shop.ts';
import { listen, SOON, startServer, UNANSWERED, visitWithCopy } from './visits.ts';

const restoreStore = async (name: string) =>
  fileStore(path.join(await restoreFolder('0.1/shop-files'), name));

it.each(['voter', 'device'] as const)("continues from a %s's files of 0.1", async (mode) => {
  const node = await joinWithStore(mode, await restoreStore(mode));
  onTestFinished(() => node.leave());
  // Opening the state could raise the epoch too, which would hide a lost record.
  await expect.poll(() => node.leadership.epoch, SOON).toBeGreaterThan(1);

  const state = openShop(node);
  await state.actions.add('jam');
  await expect
    .poll(() => state.value, SOON)
    .toEqual({ items: [...ITEMS, 'jam'], reminders: [`${REMINDER} for ${USER}`], padding: '' });
});

it('keeps the mark of a fence that 0.1 stored in a file', async () => {
  await expectMarkIntact(storeFence({ store: await restoreStore('fence') }));
});

it("R36, R38: shows a room's copy in files of 0.1, and fills an empty server with it", async () => {
  const server = await listen(startServer({ directory: await emptyFolder() }));
  const room = await visitWithCopy(server, '0.1/server-folder-visitor');
  expect(room.value.items).toEqual(ITEMS);
  expect(room.preview.items).toEqual([...ITEMS, UNANSWERED, WAITING]);

  await expect
    .poll(() => room.value, SOON)
    .toEqual({
      items: [...ITEMS, UNANSWERED, WAITING],
      reminders: [`${REMINDER} for ${USER}`],
      padding: '',
    });
});
