import { type DemoServer, startDemo } from '../server.mjs';
import { DatabaseTab } from './database-tab.ts';
import { EditorTab } from './editor-tab.ts';
import { agree, expect, test } from './tabs.ts';

let demo: DemoServer;
let origin: string;

test.beforeAll(async () => {
  demo = await startDemo({ port: 0, dev: true });
  origin = `http://localhost:${demo.port}`;
});
test.afterAll(() => demo.close());

test('the picture works on the dev server', async ({ tabs }) => {
  const open = () => tabs.open({ origin: `${origin}/picture.html` });
  const pictures = [await open(), await open()];
  await agree(pictures);
  await pictures[1]?.hasCompleted();
});

test('the editor works on the dev server', async ({ tabs }) => {
  const editor = await EditorTab.open(tabs, origin);
  await editor.type('Ada', '123');
  await editor.expectSettled('123');
});

test('the database works on the dev server', async ({ tabs }) => {
  const { page } = await tabs.open({ origin: `${origin}/database.html` });
  const database = new DatabaseTab(page);
  await database.click('Add a row');
  await expect.poll(() => database.items()).toEqual(['', '1']);
});
