// These tests know the layout of the database. test-support/formats/README.md describes the sample.
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { NEWER } from '../../../../../test-support/formats/newer.ts';
import { setUpChromiumHomes } from './chromium.ts';
import type { Database } from './databases.ts';
import { eventually, IDLE } from './home.ts';

const start = setUpChromiumHomes();

const SAMPLE = new URL('../../../../../test-support/formats/0.5/documents.jsonl', import.meta.url);
const readSample = (): Database => JSON.parse(readFileSync(SAMPLE, 'utf8'));
const WORDS = {
  list: ['bread', 'cheese'],
  ideas: ['kayak'],
  'épicerie 🛒': ['café'],
  diary: ['rain'],
  draft: ['second'],
  memo: ['early'],
  photos: [],
  trash: [],
};
const WAITING = {
  ...IDLE,
  notUploaded: ['draft', 'list', 'memo'],
  notDownloaded: ['diary', 'photos'],
};

/** Starts the app offline, on a database that is already there. */
async function startOn(database: Database, schemaVersion = 0) {
  const home = await start();
  home.goOffline();
  const tab = await home.blankTab();
  await tab.restore(database);
  await home.start(tab, { schemaVersion });
  return { home, tab };
}

describe('what 0.5 stored', () => {
  it('Y77b: opens whole, and its work is finished', async () => {
    const { home, tab } = await startOn(readSample());
    await eventually(tab.snapshot).toEqual(WAITING);
    expect(await tab.read(Object.keys(WORDS))).toEqual(WORDS);
    // Unlike reading, this waits for the leader, which could otherwise still have a document open.
    await tab.remove('unused');

    await home.writeOnServer({ diary: 'sun', photos: 'beach' });
    home.goOnline();
    await eventually(tab.snapshot).toEqual(IDLE);
    for (const name of ['draft', 'list', 'memo'] as const) {
      expect(await home.wordsOnServer(name)).toEqual(WORDS[name]);
    }
    const asked = new Set(home.attempts.map(({ room }) => room));
    expect([...asked].sort()).toEqual(['diary', 'draft', 'list', 'memo', 'photos']);

    home.goOffline();
    const downloaded = { diary: ['rain', 'sun'], photos: ['beach'] };
    expect(await tab.read(Object.keys(WORDS))).toEqual({ ...WORDS, ...downloaded });
  });

  it('Y77b: has a removal that voids what a tab wrote without knowing of it', async () => {
    const sample = readSample();
    const [, update] = sample.stores['edits']?.find(([key]) => nameOf(key) === 'memo') ?? [];
    sample.stores['edits']?.push([['trash', 0, 'late'], update]);

    const { tab } = await startOn(sample);
    await eventually(tab.snapshot).toEqual(WAITING);
    expect(await tab.open('trash')).toEqual([]);
  });

  it('Y77b: has the name, the version and the object stores of a new database', async () => {
    const tab = await (await start()).tabWith('list');
    const layoutOf = ({ name, version, stores }: Database) => [name, version, Object.keys(stores)];
    expect((await tab.dump('doyen-documents')).map(layoutOf)).toEqual([layoutOf(readSample())]);
  });
});

describe('what 0.6 stored with a schemaVersion', () => {
  it('Y88: opens whole, shows an older release only its own, and is uploaded', async () => {
    const sample = JSON.parse(readFileSync(new URL('../0.6/documents.jsonl', SAMPLE), 'utf8'));
    const { home, tab } = await startOn(sample, 2);
    const { photos, trash, ...older } = WORDS;
    const edited = {
      list: ['bread', 'callout', 'cheese'],
      draft: ['second', 'third'],
      plan: ['soon'],
    };
    expect(await tab.copies()).toEqual({ ...older, ...edited, photos: ['beach'], blank: [] });
    await eventually(tab.snapshot).toEqual({ ...IDLE, notUploaded: ['draft', 'list', 'plan'] });

    const old = await home.blankTab();
    await home.start(old);
    expect(await old.copies()).toEqual(older);
    await home.release(old).close();

    home.goOnline();
    await eventually(tab.snapshot).toEqual(IDLE);
    for (const [name, words] of Object.entries(edited)) {
      expect(await home.wordsOnServer(name)).toEqual(words);
    }
  });
});

describe('a database of a newer release', () => {
  const REFUSED = { storageError: NEWER.message };

  it('Y77b: is refused and kept, while edits are still uploaded', async () => {
    const newer = { ...readSample(), version: 2 };
    const { home, tab } = await startOn(newer);
    await eventually(tab.snapshot).toMatchObject(REFUSED);
    expect(await tab.open('ideas')).toEqual([]);

    home.goOnline();
    await tab.type('ideas', 'canoe');
    await eventually(() => home.wordsOnServer('ideas')).toEqual(['canoe']);
    await eventually(tab.snapshot).toMatchObject({ ...REFUSED, notUploaded: [] });

    const failure = { code: 'save-failed', message: expect.stringMatching(/newer release/) };
    await expect(tab.keepOffline({ ideas: 18 })).rejects.toMatchObject(failure);
    await expect(tab.remove('list')).rejects.toMatchObject(failure);
    await expect(tab.forget()).rejects.toMatchObject(failure);
    expect(await tab.dump('doyen-documents')).toEqual([newer]);

    await tab.forget({ discardEdits: true });
    expect(await tab.isOnDisk('cheese')).toBe(false);
  });

  it('Y77b: can upgrade beside an open tab, which does not take that for a logout', async () => {
    const home = await start();
    const tab = await home.tabWith('list');
    await tab.restore({ name: readSample().name, version: 2, stores: {} });
    const upgraded = await tab.dump('doyen-documents');

    await tab.type('list', 'cheese');
    await eventually(() => home.wordsOnServer('list')).toEqual(['cheese']);
    await eventually(tab.snapshot).toMatchObject({ status: 'ready', ...REFUSED });
    expect(await tab.isClosed('list')).toBe(false);
    expect(await tab.dump('doyen-documents')).toEqual(upgraded);
  });
});

describe('a damaged row', () => {
  const DAMAGE = [{ $hex: '01ff' }, { $hex: '' }, 'text', null];

  it.each(['edits', 'copies'])(
    'Y77a: in %s is reported, kept, and costs nothing else',
    async (table) => {
      const sample = readSample();
      // One id sorts before all others, and the rest after them.
      for (const [at, value] of DAMAGE.entries()) {
        sample.stores[table]?.push([['list', 0, at === 0 ? '!' : `~${at}`], value]);
      }
      const storageError = expect.stringMatching(/list.* is damaged/);

      const { home, tab } = await startOn(sample);
      expect(await tab.open('list')).toEqual(WORDS.list);
      await eventually(tab.snapshot).toEqual({ ...WAITING, storageError });
      expect(await tab.read(Object.keys(WORDS))).toEqual(WORDS);

      home.goOnline();
      await tab.type('list', 'olives');
      await eventually(tab.snapshot).toEqual({ ...IDLE, storageError });
      expect(await home.wordsOnServer('list')).toEqual([...WORDS.list, 'olives']);
      expect(await home.wordsOnServer('draft')).toEqual(WORDS.draft);
      expect(JSON.stringify(await tab.dump())).toContain(JSON.stringify(DAMAGE[0]));

      // The message advises this.
      await tab.remove('list');
      await tab.open('list');
      await eventually(() => tab.words('list')).toEqual([...WORDS.list, 'olives']);
      await eventually(tab.snapshot).toEqual(IDLE);
    },
  );

  it('Y77a: with a foreign key, version or removal costs no other document', async () => {
    const sample = readSample();
    for (const rows of Object.values(sample.stores)) rows.push([7, { $hex: '01ff' }]);
    sample.stores['removals']?.push(['other', null]);

    const { home, tab } = await startOn(sample);
    expect(await tab.read(Object.keys(WORDS))).toEqual(WORDS);
    home.goOnline();
    for (const name of ['draft', 'list', 'memo'] as const) {
      await eventually(() => home.wordsOnServer(name)).toEqual(WORDS[name]);
    }
    await eventually(tab.snapshot).toMatchObject({ notUploaded: [], notDownloaded: [] });
  });
});

const nameOf = (key: unknown) => (key as [string])[0];
