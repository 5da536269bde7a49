// In a profile on disk, Chromium moves a value to a file if it exceeds 64 kB when compressed.
import { randomBytes } from 'node:crypto';
import { expect, it } from 'vitest';
import type { PlatformPage } from './page.ts';
import { setUpPages } from './set-up.ts';

declare const page: PlatformPage;

const browser = await setUpPages();

const randomText = (length: number) => randomBytes(length).toString('base64').slice(0, length);
/** Keeps a failure's diff short. */
const summaryOf = (texts: readonly string[]) =>
  texts.map((text) => `${text.length}: ${text.slice(-20)}`);

it.each([
  { open: 'room', length: 10_000 },
  { open: 'room', length: 150_000 },
  { open: 'amongTabs', length: 10_000 },
  { open: 'amongTabs', length: 150_000 },
] as const)('R15, R21: $open keeps texts of $length characters through reloads', async (story) => {
  const tab = await browser.open();
  const saved: string[] = [];

  for (let visit = 0; visit < 4; visit += 1) {
    const text = randomText(story.length);
    const { found, warnings } = await tab.evaluate(
      async ({ open, text }) => {
        const state = await page[open]();
        const found = state.value;
        await state.actions.add(text);
        return { found, warnings: page.warnings };
      },
      { open: story.open, text },
    );
    expect([summaryOf(found), warnings]).toEqual([summaryOf(saved), []]);
    saved.push(text);
    await browser.load(tab);
  }
});

it('R15: append() returns the large entries that another tab has written', async () => {
  const tab = await browser.open();
  const entries = [10_000, ...Array(10).fill(500_000), 3_000_000].map(randomText);

  const returned = await tab.evaluate(async (entries) => {
    // Without a flush, as for a room's copy, a commit is much quicker than loading these entries.
    const open = () => page.indexedDbJournal('texts', { durability: 'relaxed' });
    const other = open();
    for (const entry of entries) await other.append(entry);
    return open().append('short');
  }, entries);

  expect(summaryOf(returned)).toEqual(summaryOf([...entries, 'short']));
});

it.each(['fails', 'hangs'])(
  'R29: a copy is kept through a visit in which reading %s',
  async (how) => {
    const tab = await browser.open();
    const text = randomText(150_000);
    await tab.evaluate(async (text) => (await page.room()).actions.add(text), text);

    await browser.load(tab);
    const { found, warnings } = await tab.evaluate(async (how) => {
      // As when a value's file cannot be loaded: the transaction completes, and the request does not.
      const { getAll } = IDBObjectStore.prototype;
      IDBObjectStore.prototype.getAll = function (...query) {
        if (!/\/copies\/\d/.test(this.transaction.db.name)) return getAll.apply(this, query);
        const request = Object.assign(new EventTarget(), { readyState: 'pending', error: null });
        this.transaction.addEventListener('complete', () => {
          if (how === 'hangs') return;
          setTimeout(() => {
            Object.assign(request, { error: new DOMException('No file', 'NotReadableError') });
            request.dispatchEvent(new Event('error'));
          }, 50);
        });
        return request as unknown as IDBRequest;
      };

      const room = await page.room();
      const found = room.value;
      await room.actions.add('written over nothing');
      await room.leave();
      return { found, warnings: page.warnings };
    }, how);
    expect([found, warnings]).toEqual([[], [expect.stringContaining('storage-failed')]]);

    await browser.load(tab);
    const restored = await tab.evaluate(async () => (await page.room()).value);
    expect(summaryOf(restored)).toEqual(summaryOf([text]));
  },
);
