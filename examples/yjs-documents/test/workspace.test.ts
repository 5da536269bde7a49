// Applies the changes that docs/guide/workspace.md prints to the notes app, and runs the result.
import { execFile } from 'node:child_process';
import { copyFile, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { promisify } from 'node:util';
import type { Page } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import {
  addNote,
  alertsOf,
  bundle,
  click,
  deleteNote,
  NotesApp,
  poll,
  refresh,
  rowsOf,
  textOf,
  type,
} from './notes-app.ts';

const APP = path.join(import.meta.dirname, '..');
const guide = await readFile(path.join(APP, '../../docs/guide/workspace.md'), 'utf8');

/** Returns the page and the server of a copy of the app, with the changes of these sections. */
async function release(...headings: string[]) {
  // From there, the copy finds the app's packages.
  const folder = await mkdtemp(path.join(APP, '.release-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  for (const file of await readdir(APP)) {
    if (/\.tsx?$/.test(file)) await copyFile(path.join(APP, file), path.join(folder, file));
  }

  const sections = guide.split('\n## ').filter((text) => headings.includes(text.split('\n')[0]));
  for (const [, file, diff] of sections.join('').matchAll(/^```diff \[(.+?)\]\n(.*?)^```/gms)) {
    let code = await readFile(path.join(folder, file), 'utf8');
    for (const hunk of diff.split('@@\n')) {
      const before = hunk.replaceAll(/^\+.*\n/gm, '').replaceAll(/^./gm, '');
      const after = hunk.replaceAll(/^-.*\n/gm, '').replaceAll(/^./gm, '');
      expect(code.split(before), before).toHaveLength(2);
      code = code.split(before).join(after);
    }
    await writeFile(path.join(folder, file), code);
  }
  const script = await bundle(path.join(folder, 'main.tsx'));
  return { script, serverFile: path.join(folder, 'server.ts') };
}

it('keeps a new release from an old tab, whose edits a new tab uploads, and rolls back', async () => {
  const [first, second] = [await release(), await release('Deploys', 'Sharing and roles')];
  const notes = await NotesApp.start(first.script, first.serverFile);
  const old = await notes.logIn('Ada');
  await addNote(old, 'Groceries', 'Milk');
  await poll(() => rowsOf(old)).toEqual(['Groceries: Synced']);

  notes.script = second.script;
  await notes.server.restartAs(second.serverFile);
  await poll(() => alertsOf(old)).toContain('Reload the page');
  await type(old, ', eggs');
  const tab = await notes.openTab(old.context());
  await poll(() => notes.server.textsOf('Ada')).toEqual(['Milk, eggs']);
  await click(tab, 'Groceries');
  await type(tab, ', tea');
  await poll(() => notes.server.textsOf('Ada')).toEqual(['Milk, eggs, tea']);
  expect([await textOf(old), await alertsOf(tab)]).toEqual(['Milk, eggs', '']);

  await notes.server.stop();
  await type(tab, ', jam');
  await poll(() => rowsOf(tab)).toEqual(['Groceries: Not uploaded yet']);
  await tab.close();
  notes.script = first.script;
  await notes.server.restartAs(first.serverFile);
  await old.reload();
  await poll(() => notes.server.textsOf('Ada')).toEqual(['Milk, eggs, tea, jam']);
});

it("shares a note, takes no edit from a viewer, and offers a former editor's edits", async () => {
  const { script, serverFile } = await release('Sharing and roles');
  const notes = await NotesApp.start(script, serverFile);
  const [ada, bob] = [await notes.logIn('Ada'), await notes.logIn('Bob')];
  const share = async (role: string) => {
    await ada.getByLabel('Share with').fill('Bob');
    await ada.getByLabel('Role').selectOption(role);
    await Promise.all([ada.waitForResponse('**/api/shares*'), click(ada, 'Share')]);
    await refresh(bob);
  };
  const isEditable = (tab: Page) => tab.getAttribute('.tiptap', 'contenteditable');

  await addNote(ada, 'Code', '``` Milk');
  await poll(() => notes.server.textsOf('Ada')).toEqual(['Milk']);
  await share('viewer');
  await click(bob, 'Code');
  await type(bob, 'no');
  await type(ada, '!');
  await poll(() => textOf(bob)).toBe('Milk!');
  await poll(() => rowsOf(bob)).toEqual(['Code: Synced']);

  await share('editor');
  await poll(() => isEditable(bob)).toBe('true');
  await type(bob, '?');
  await poll(() => textOf(ada)).toBe('Milk!?');

  // Bob does not learn of his new role in time.
  await bob.route('**/api/notes*', (route) => route.abort());
  await share('viewer');
  await type(bob, ' mine');
  await poll(() => alertsOf(bob)).toContain('“Code” cannot be edited');
  await bob.unroute('**/api/notes*');
  await click(bob, 'Discard edits');
  await click(bob, 'Discard');
  await poll(() => textOf(bob)).toBe('Milk!?');
  await poll(() => rowsOf(bob)).toEqual(['Code: Synced']);
  expect([await isEditable(bob), await alertsOf(bob)]).toEqual(['false', '']);

  await share('none');
  await poll(() => rowsOf(bob)).toEqual([]);
  expect(notes.server.textsOf('Ada')).toEqual(['Milk!?']);
});

it('restores a note on every device, with an edit that was not uploaded, and after its deletion', async () => {
  const notes = await NotesApp.start(await bundle('../main.tsx'));
  const { server } = notes;
  const tab = await notes.logIn('Ada');
  await addNote(tab, 'Groceries', 'Milk');
  await poll(() => server.textsOf('Ada')).toEqual(['Milk']);
  using db = server.openDatabase();
  db.exec(`VACUUM INTO '${path.join(server.folder, 'backup.sqlite')}'`);
  for (const key of ['Backspace', 'Backspace', 'x', 'Enter', 'y']) await tab.keyboard.press(key);
  await poll(() => server.textsOf('Ada')).toEqual(['Mixy']);

  await server.stop();
  await tab.keyboard.press('Control+Home');
  await tab.keyboard.type('Oat ');
  const { name } = db.prepare("SELECT name FROM notes WHERE name != 'list'").get();
  const command = [path.join(APP, 'restore.ts'), 'backup.sqlite', 'Ada', name];
  const restore = async () => {
    await promisify(execFile)(process.execPath, command, { cwd: server.folder });
    await server.resume();
  };
  await restore();
  await poll(() => textOf(tab)).toBe('Oat Milk');
  await poll(() => server.textsOf('Ada')).toEqual(['Oat Milk']);

  await deleteNote(tab, 'Groceries');
  await poll(() => rowsOf(tab)).toEqual([]);
  await server.stop();
  await restore();
  await click(tab, 'Groceries');
  await poll(() => textOf(tab)).toBe('Milk');
});
