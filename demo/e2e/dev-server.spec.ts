import { startDemo } from '../server.mjs';
import { DatabaseTab } from './database-tab.ts';
import { EditorTab } from './editor-tab.ts';
import { agree, expect, test } from './tabs.ts';

test('the picture, the editor and the database work on the dev server', async ({ tabs }) => {
  const demo = await startDemo({ port: 0, dev: true });
  const open = (name: string) =>
    tabs.open({ origin: `http://localhost:${demo.port}/${name}.html` });

  const pictures = [await open('picture'), await open('picture')];
  await agree(pictures);
  await pictures[1]?.hasCompleted();
  for (const { page } of pictures) await page.close();

  const editor = await EditorTab.open(tabs, `http://localhost:${demo.port}`);
  await editor.type('Ada', '123');
  await editor.expectSettled('123');
  await editor.page.close();

  const database = new DatabaseTab((await open('database')).page);
  await database.click('Add a row');
  await expect.poll(() => database.items()).toEqual(['', '1']);
  await database.page.close();
  await demo.close();
});
