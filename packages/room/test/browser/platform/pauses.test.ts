import { expect, it } from 'vitest';
import type { PlatformPage } from './page.ts';
import { setUpPages } from './set-up.ts';

declare const page: PlatformPage;

const browser = await setUpPages();

it.each(['doyen-browser-key', 'doyen-epochs'])(
  'B11: a pause is not blamed on %s',
  async (database) => {
    const tab = await browser.open();
    const first = await tab.evaluate(async (database) => {
      // Blocks for longer than the deadline, while the database is still being created.
      const { open } = IDBFactory.prototype;
      IDBFactory.prototype.open = function (name, version) {
        const request = open.call(this, name, version);
        if (name === database) request.addEventListener('upgradeneeded', () => page.blockFor(4500));
        return request;
      };

      const [room, node] = await Promise.all([page.room(), page.join({ cluster: 'job' })]);
      await node.leadership.waitForLeader();
      return { user: room.user, warnings: page.warnings };
    }, database);

    await browser.load(tab);
    const user = await tab.evaluate(async () => (await page.room()).user);
    expect(first).toEqual({ user, warnings: [] });
  },
);

it.each(['fails', 'hangs'])(
  'R25: a page whose id %s says that its user is temporary',
  async (how) => {
    const tab = await browser.open();
    const [unnamed, named] = await tab.evaluate(async (how) => {
      const { open } = IDBFactory.prototype;
      IDBFactory.prototype.open = function (name, version) {
        if (name !== 'doyen-browser-key') return open.call(this, name, version);
        if (how === 'hangs') return new EventTarget() as IDBOpenDBRequest;
        throw new DOMException('The disk is broken', 'UnknownError');
      };

      await (await page.room()).leave();
      const unnamed = page.warnings.splice(0);
      await page.room({ user: 'ada' });
      return [unnamed, page.warnings];
    }, how);

    const cause = how === 'hangs' ? 'did not answer' : 'The disk is broken';
    const report = new RegExp(`storage-failed.*temporary user.*${cause}`);
    expect([unnamed, named]).toEqual([[expect.stringMatching(report)], []]);
  },
);
