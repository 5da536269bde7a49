import { describe, expect, it } from 'vitest';
import * as Y from 'yjs';
import { seeds } from '../../../../test-support/fault-schedules/schedule-count.ts';
import { Dice } from '../../../../test-support/fuzz/dice.ts';
import { covers, type Edits, editsIn } from '../../src/base/edits.ts';
import type { OpenDocument } from '../../src/index.ts';
import { runAs } from '../virtual-platform.ts';
import { setPhoto, storedCopy } from './helpers.ts';
import { type Page, SimulatedBrowser, textOf } from './simulated-browser.ts';
import { DISK_MS } from './simulated-disk.ts';
import { KINDS, type Kind } from './simulated-server.ts';

interface Edit {
  readonly name: string;
  readonly page: Page;
  readonly description: string;
  /** The clocks that it inserts or deletes. */
  readonly content: Edits;
  readonly at: number;
}

/** Each ends in a surrogate pair, which a wrong clock would split. */
const piecesIn = (text: string): string[] => text.match(/<\d+>😀/gu) ?? [];
const has = (doc: Y.Doc, content: Edits): boolean => covers(Y.snapshot(doc), content);

/** Edits, opens, closes and removes documents in several tabs, through every kind of fault. */
class Story {
  readonly log: string[] = [];
  readonly #browser: SimulatedBrowser;
  readonly #dice: Dice;
  #names = ['a', 'b', 'c', 'd', 'e', 'f'];
  /** The edits that must reach the server. */
  #edits: Edit[] = [];
  readonly #removed: string[] = [];
  /** The last list that was stored, with what the server had at that time. */
  #listed = new Map<string, Edits>();
  /** Until then, a tab may hold edits that the disk never got. */
  #diskLagsUntil = 0;
  #restoreBackup: () => void;
  #count = 0;
  readonly #hasDeploys: boolean;
  /** The edits that the server would keep from any release before that number. */
  #secrets: (Edit & { readonly from: number })[] = [];
  /** What each release has last read, by its number and the document's name. */
  readonly #index = new Map<string, { stamp: string; text: string | undefined }>();

  constructor(kind: Kind, seed: number, { hasDeploys = false } = {}) {
    this.#hasDeploys = hasDeploys;
    this.#browser = new SimulatedBrowser(kind, seed);
    this.#dice = new Dice(seed);
    this.#restoreBackup = this.#browser.server.backUp();
  }

  async play(): Promise<void> {
    const browser = this.#browser;
    for (let count = 0; count < 3; count++) browser.add();
    await this.#work(1000);

    const deploys = this.#hasDeploys ? Object.entries(this.#deploys) : [];
    const faults = [...Object.entries(this.#faults), ...deploys, ...deploys];
    for (let step = 0; step < 16; step++) {
      const [name, inject] = this.#dice.pick(faults);
      this.log.push(`${browser.sim.now} ${name}, led by ${browser.leader?.id}`);
      await inject();
      await this.#work(this.#dice.below(1500));
    }

    this.#heal();
    await this.#run(this.#dice.pick([0, 500, 5000]));
    if (this.#dice.once(2)) await this.#restartOffline();
    await this.#finish();
  }

  readonly #deploys = {
    deploy: () => {
      const browser = this.#browser;
      browser.release += 1;
      if (!this.#dice.once(4)) browser.server.minSchemaVersion = browser.release;
      browser.network.drop();
      browser.add();
    },
    rollBack: () => {
      const browser = this.#browser;
      browser.release = Math.max(0, browser.release - 1);
      this.#admitAll();
      if (this.#dice.once(2)) browser.add();
    },
    index: () => this.#checkStamps(this.#dice.pick(this.#browser.awake)),
  };

  #admitAll(): void {
    this.#browser.server.minSchemaVersion = 0;
    this.#secrets = [];
  }

  /** Y89: a document whose stamp is the same has the same content. */
  async #checkStamps(page: Page): Promise<void> {
    const browser = this.#browser;
    for (const [name, stamp] of await browser.settle(page.notes.listCopies())) {
      const text = (await browser.settle(page.notes.read(name)))?.getText().toString();
      const key = `${page.schemaVersion} ${name}`;
      const last = this.#index.get(key);
      const isStill = (await browser.settle(page.notes.listCopies())).get(name) === stamp;
      if (isStill && last?.stamp === stamp) expect(text, name).toBe(last.text);
      this.#index.set(key, { stamp, text });
    }
  }

  readonly #faults = {
    open: () => this.#browser.add(),
    close: () => this.#end({ isCrash: false }),
    crash: () => this.#end({ isCrash: true }),
    hang: async () => {
      const page = this.#victim();
      this.#browser.suspend(page, this.#dice.pick(['pause', 'freeze']));
      if (this.#browser.awake.length === 0 || this.#dice.once(3)) this.#browser.add();
      await this.#work(this.#dice.below(3000));
      if (this.#dice.once(3)) await this.#faults.remove();
      await this.#work(this.#dice.below(3000));
      this.#browser.suspend(page, 'resume');
    },
    toggleNetwork: () => {
      if (this.#browser.network.state === 'up') this.#browser.goOffline();
      else this.#goOnline({ hasEvent: this.#dice.once(2) });
    },
    loseFrames: async () => {
      this.#browser.network.state = 'silent';
      await this.#work(this.#dice.below(4000));
      this.#goOnline({ hasEvent: true });
    },
    restartServer: async () => {
      this.#browser.server.closeDocuments();
      await this.#work(this.#dice.below(50));
      this.#browser.network.drop();
    },
    shutDownServer: async () => {
      const { server, network } = this.#browser;
      server.storeMs = this.#dice.pick([0, 1500]);
      void server.shutDown();
      await this.#work(this.#dice.below(2500));
      network.drop();
    },
    loadLate: () => {
      const maxMs = this.#dice.pick([1, 300, 6000]);
      this.#browser.server.loadMs = () => this.#dice.below(maxMs);
    },
    dropEdits: async () => {
      this.#browser.server.isLocked = true;
      await this.#work(this.#dice.pick([0, 500, 5000]));
      this.#browser.server.isLocked = false;
    },
    backUp: () => {
      this.#restoreBackup = this.#browser.server.backUp();
    },
    restore: async () => {
      // What neither the disk nor the server has is gone, and so are the edits that build on it.
      if (this.#browser.sim.now < this.#diskLagsUntil) return;
      this.#browser.goOffline();
      await this.#work(1500);

      // Confirmed edits return only once their document is opened or listed again.
      this.#edits = this.#edits.filter((edit) => !this.#isOnServer(edit));
      this.#listed.clear();
      this.#restoreBackup();
      this.#goOnline({ hasEvent: false });
    },
    throttle: () => this.#browser.network.throttle(this.#dice.pick([Infinity, 50_000, 500])),
    paste: () => {
      const page = this.#dice.pick(this.#browser.awake);
      const name = this.#dice.pick(this.#names);
      const document = page.open(name);
      const bytes = this.#dice.pick([60_000, 200_000]);
      this.#edit(page, document, `paste of ${bytes}`, () => setPhoto(page, document, bytes));
      if (this.#dice.once(2)) page.close(document);
    },
    limitPayload: () => {
      this.#browser.server.maxPayload = this.#dice.pick([Infinity, 50_000]);
    },
    judge: () => {
      const { server, network } = this.#browser;
      server.verdicts.clear();
      server.verdicts.set(this.#dice.pick(this.#names), this.#dice.pick(['deny', 'read']));
      network.drop();
    },
    switchLogin: () => {
      const browser = this.#browser;
      browser.login = browser.login === 'ann' ? this.#dice.pick(['', 'bob']) : 'ann';
      browser.network.drop();
      if (browser.login === 'ann') this.#dice.pick(browser.awake).notes.reopen();
    },
    toggleDisk: () => {
      this.#setDiskFull(!this.#browser.disk.isFull);
    },
    clearSiteData: async () => {
      // An open document outlives the clearing.
      const isOpen = ({ page, name, content }: Edit) =>
        this.#browser.pages.has(page.id) &&
        [...page.documents].some(([{ doc }, each]) => each === name && has(doc, content));
      this.#edits = this.#edits.filter(isOpen);
      this.#listed.clear();
      await this.#browser.clearSiteData();
      await this.#run(1000);
    },
    remove: async () => {
      // No later document has its name, so nothing may bring it back.
      const name = this.#dice.pick(this.#names);
      this.#names = this.#names.map((each) => (each === name ? `n${++this.#count}` : each));
      this.#edits = this.#edits.filter((edit) => edit.name !== name);
      this.#listed.delete(name);
      const isRecorded = !this.#browser.disk.isFull;
      this.#browser.server.verdicts.delete(name);
      await this.#browser.settle(this.#dice.pick(this.#browser.awake).notes.remove(name));
      if (isRecorded) this.#removed.push(name);
    },
    list: () => this.#list(),
    logOut: async () => {
      const browser = this.#browser;
      // Releases learn of each other's edits only through the disk.
      if (this.#hasDeploys && browser.sim.now < this.#diskLagsUntil) return;
      const forgotten = browser.settle(this.#dice.pick(browser.awake).notes.forget());
      const code = await forgotten.catch((error) => error.code);
      if (code) return expect(code).toBe('save-failed');

      expect(this.#edits.filter((edit) => !this.#isOnServer(edit)).map(describeEdit)).toEqual([]);
      await browser.sim.run(this.#dice.pick([10, 2000]));
      expect(browser.disk.databases.size).toBe(0);
      this.#listed.clear();
      for (const page of browser.awake) page.notes.reopen();
    },
  };

  async #list(): Promise<void> {
    const { server, awake } = this.#browser;
    const listed = new Map(this.#names.map((name) => [name, Y.snapshot(server.document(name))]));
    const versions = [...listed].map(([name, content]) => [
      name,
      Y.encodeSnapshot(content).toHex(),
    ]);
    const stored = this.#dice.pick(awake).notes.keepOffline(Object.fromEntries(versions));
    await this.#browser.settle(stored).then(
      () => (this.#listed = listed),
      (error) => expect(error.message).toContain('QuotaExceededError'),
    );
  }

  async #work(ms: number): Promise<void> {
    const { sim } = this.#browser;
    for (const end = sim.now + ms; sim.now <= end;) {
      this.#act(this.#dice.pick(this.#browser.awake));
      await this.#run(this.#dice.pick([0, 2, 20, 100, 400]));
    }
  }

  #act(page: Page): void {
    const dice = this.#dice;
    const open = [...page.documents].filter(([, name]) => this.#names.includes(name));
    if (open.length === 0 || (open.length < 3 && dice.once(5))) {
      page.open(dice.pick(this.#names));
      if (dice.once(2)) this.#act(page);
      return;
    }

    const [document, name] = dice.pick(open);
    const piece = `<${++this.#count}>😀`;
    const own = piecesIn(textOf(document));
    if (dice.once(8)) {
      this.#browser.server.document(name).getText().insert(0, piece);
    } else if (own.length > 0 && dice.once(5)) {
      const old = dice.pick(own);
      const remove = () => document.doc.getText().delete(textOf(document).indexOf(old), old.length);
      this.#edit(page, document, `deletion of ${old}`, () => runAs(page.id, remove));
    } else {
      this.#edit(page, document, `insertion of ${piece}`, () => page.write(document, piece));
    }
    if (dice.once(4)) page.close(document);
  }

  #edit(page: Page, document: OpenDocument, description: string, act: () => void): void {
    const edit = { name: page.documents.get(document) as string, page, description };
    const at = this.#browser.sim.now;
    document.doc.once('update', (update) => {
      const made = { ...edit, at, content: editsIn(update) };
      this.#edits.push(made);
      const from = Math.min(page.schemaVersion, this.#browser.server.minSchemaVersion);
      if (description.startsWith('insertion')) this.#secrets.push({ ...made, from });
    });
    act();
  }

  async #end({ isCrash }): Promise<void> {
    const { sim } = this.#browser;
    const page = this.#victim();
    this.#act(page);
    await sim.run(0);
    this.#browser.end(page, { isCrash });
    const lostSince =
      isCrash || sim.now < page.openedAt + 10 * DISK_MS ? sim.now - 10 * DISK_MS : Infinity;
    if (this.#browser.pages.size < 2) this.#browser.add();

    // A tab takes along its last instant if it crashes, and what a full disk has rejected. If its
    // successor ends before it has synced, so do the edits that build on those.
    const isDiskLagging = sim.now < this.#diskLagsUntil;
    await sim.run(2 * DISK_MS);
    this.#excuse((edit) => isDiskLagging || (edit.page === page && edit.at >= lostSince));
    if (isCrash) this.#diskLagsUntil = Math.max(this.#diskLagsUntil, sim.now + 1000);
  }

  /** Stops expecting the edits that qualify, and that neither the disk nor the server has. */
  #excuse(qualifies: (edit: Edit) => boolean): void {
    const kept = new Map<string, Edits>();
    for (const name of this.#names) {
      const doc = storedCopy(this.#browser, name);
      Y.applyUpdate(doc, Y.encodeStateAsUpdate(this.#browser.server.document(name)));
      kept.set(name, Y.snapshot(doc));
    }
    const isSafe = ({ name, content }: Edit) => covers(kept.get(name) as Edits, content);
    this.#edits = this.#edits.filter((edit) => isSafe(edit) || !qualifies(edit));
  }

  #victim(): Page {
    const { leader, awake } = this.#browser;
    return leader && this.#dice.once(2) ? leader : this.#dice.pick(awake);
  }

  #goOnline(options: { hasEvent: boolean }): void {
    const { network } = this.#browser;
    const wasSilent = network.state === 'silent';
    this.#browser.goOnline(options);
    if (wasSilent) network.drop();
  }

  #setDiskFull(isFull: boolean): void {
    const { disk, sim } = this.#browser;
    if (isFull) this.#diskLagsUntil = Infinity;
    else if (disk.isFull) this.#diskLagsUntil = sim.now + 17_000;
    disk.isFull = isFull;
  }

  #heal(): void {
    this.#admitAll();
    this.#browser.server.verdicts.clear();
    this.#browser.server.maxPayload = Infinity;
    this.#browser.login = 'ann';
    this.#browser.network.throttle(this.#dice.pick([Infinity, 50_000]));
    this.#browser.network.drop();
    this.#setDiskFull(false);
  }

  /** Closes every tab while offline. A new one must then have and list every edit. */
  async #restartOffline(): Promise<void> {
    const browser = this.#browser;
    browser.goOffline();
    await this.#run(this.#dice.pick([100, 1000, 12_000]));
    for (const page of browser.awake) browser.end(page);
    await browser.sim.run(2 * DISK_MS);
    this.#excuse(() => browser.sim.now < this.#diskLagsUntil);

    const page = browser.add();
    await browser.sim.runUntil(() => page.snapshot.status === 'ready');
    for (const edit of this.#edits.filter((each) => !this.#isOnServer(each))) {
      expect(page.snapshot.notUploaded, describeEdit(edit)).toContain(edit.name);
    }
  }

  async #finish(): Promise<void> {
    const browser = this.#browser;
    const { sim, server } = browser;
    this.#goOnline({ hasEvent: false });
    // A second round finds a status that does not last.
    for (let count = 0, idleCount = 0; count < 10 && idleCount < 2; count++) {
      await this.#run(10_000);
      idleCount = browser.awake.every(isIdle) ? idleCount + 1 : 0;
    }

    expect(this.#edits.filter((edit) => !this.#isOnServer(edit)).map(describeEdit)).toEqual([]);
    for (const page of browser.awake) {
      const empty = { notUploaded: [], notDownloaded: [], refused: [], storageError: undefined };
      expect(page.snapshot, page.id).toMatchObject({ status: 'ready', ...empty });
      for (const [document, name] of page.documents) {
        expect([textOf(document), page.snapshot.statusOf(name)]).toEqual([
          server.text(name),
          'synced',
        ]);
      }
    }

    for (const name of this.#names) {
      const texts = [server.text(name), storedCopy(browser, name).getText().toString()];
      for (const text of texts) expect(piecesIn(text).join('')).toBe(text);
    }

    for (const page of this.#hasDeploys ? browser.awake : []) {
      await this.#checkStamps(page);
      for (const [document, name] of page.documents) {
        const copy = await browser.settle(page.notes.read(name));
        expect(copy?.getText().toString(), `${page.id} reads ${name}`).toBe(textOf(document));
      }
    }

    const foreign = server.frames.filter(({ login }) => login !== 'ann');
    expect(foreign.flatMap(({ text }) => piecesIn(text))).toEqual([]);
    const open = browser.awake.flatMap((page) => [...page.documents.values()]);
    const stored = [...browser.disk.rows('copies'), ...browser.disk.rows('edits')];
    const present = [...open, ...stored.map(({ key }) => key[0])];
    expect(present.filter((name) => this.#removed.includes(name))).toEqual([]);

    browser.goOffline();
    for (const page of browser.awake) browser.end(page);
    const page = browser.add();
    for (const [name, content] of this.#listed) {
      const document = page.open(name);
      await browser.settle(document.whenLoaded);
      expect(has(document.doc, content), `${name} is not the listed version`).toBe(true);
    }
    await sim.run(100);
  }

  /** Runs the simulation, and checks every status after each of its steps. */
  async #run(ms: number): Promise<void> {
    const { sim } = this.#browser;
    const end = sim.now + ms;
    const checked = new Map<Page, unknown>();
    void sim.sleep(ms);
    await sim.runUntil(
      () => {
        for (const page of this.#browser.awake) {
          // Within this run, only a change can make a status untrue.
          const state = [page.snapshot, ...[...page.documents.keys()].map(textOf)];
          const last = (checked.get(page) ?? []) as unknown[];
          if (state.some((each, index) => each !== last[index])) this.#checkStatus(page);
          checked.set(page, state);
        }
        return sim.now >= end;
      },
      { withinMs: ms + 1 },
    );
  }

  #checkStatus(page: Page): void {
    const { server, sim } = this.#browser;
    const { notUploaded, statusOf } = page.snapshot;
    const snapshots = new Map<string, Edits>();
    const isOnServer = (name: string, content: Edits) =>
      covers(
        snapshots.getOrInsertComputed(name, () => Y.snapshot(server.document(name))),
        content,
      );

    for (const edit of this.#edits) {
      const { name, content } = edit;
      const isUntrue =
        edit.page === page && !notUploaded.includes(name) && !isOnServer(name, content);
      if (isUntrue) throw new Error(`${describeEdit(edit)} is not listed ${sim.where()}`);
    }

    for (const secret of this.#secrets.filter(({ from }) => page.schemaVersion < from)) {
      for (const [{ doc }, name] of page.documents) {
        const isLeaked = name === secret.name && has(doc, secret.content);
        if (isLeaked) throw new Error(`${page.id} has got ${describeEdit(secret)} ${sim.where()}`);
      }
    }

    for (const [document, name] of page.documents) {
      if (statusOf(name) !== 'synced' || !this.#names.includes(name)) continue;
      if (isOnServer(name, Y.snapshot(document.doc))) continue;
      const texts = `${textOf(document)} against ${server.text(name)}`;
      throw new Error(`${page.id} calls ${name} synced with ${texts} ${sim.where()}`);
    }
  }

  #isOnServer({ name, content }: Edit): boolean {
    return has(this.#browser.server.document(name), content);
  }
}

function isIdle({ snapshot, documents }: Page): boolean {
  const names = [...documents.values(), ...snapshot.notUploaded, ...snapshot.notDownloaded];
  return !snapshot.storageError && names.every((name) => snapshot.statusOf(name) === 'synced');
}

const describeEdit = ({ name, page, description, at }: Edit): string =>
  `${page.id}'s ${description} in ${name} at ${at}`;

/** In each of these schedules, a full disk rejects an edit on which a stored one builds. */
const GAP_SEEDS = [751, 1268, 1290];

async function play(...parameters: ConstructorParameters<typeof Story>): Promise<void> {
  const story = new Story(...parameters);
  await story.play().catch((error) => {
    error.message = `${story.log.join('; ')}\n${error.message}`;
    throw error;
  });
}

describe.each(KINDS)('with %s', (kind) => {
  it.each([...seeds(6), ...(kind === 'silent' ? GAP_SEEDS : [])])(
    'Y70, Y71, Y74, Y79, Y85: every edit ends on the server, and no status is untrue (seed %i)',
    (seed) => play(kind, seed),
  );

  it.each(seeds(2))('Y88, Y89: so it is through deploys and rollbacks (seed %i)', (seed) =>
    play(kind, seed, { hasDeploys: true }),
  );
});
