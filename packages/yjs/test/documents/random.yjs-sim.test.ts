import { describe, expect, it } from 'vitest';
import * as Y from 'yjs';
import { seeds } from '../../../../test-support/fault-schedules/schedule-count.ts';
import { Dice } from '../../../../test-support/fuzz/dice.ts';
import { runAs } from '../virtual-platform.ts';
import { type Page, SimulatedBrowser, textOf } from './simulated-browser.ts';
import { DISK_MS } from './simulated-disk.ts';
import { KINDS, type Kind } from './simulated-server.ts';

/** An insertion of `piece`, or its deletion. */
interface Edit {
  readonly name: string;
  readonly piece: string;
  readonly page: Page;
  readonly isDeletion: boolean;
  readonly at: number;
}

const piecesIn = (text: string): string[] => text.match(/<\d+>/g) ?? [];

/** Edits, opens, closes and removes documents in several tabs, through every kind of fault. */
class Story {
  readonly log: string[] = [];
  readonly #browser: SimulatedBrowser;
  readonly #dice: Dice;
  #names = ['a', 'b', 'c', 'd', 'e', 'f'];
  /** The edits that must reach the server. */
  #edits: Edit[] = [];
  /** Pieces that somebody has tried to delete. */
  readonly #deleted = new Set<string>();
  readonly #removed: string[] = [];
  /** The last list that was stored, with what the server had at that time. */
  #listed = new Map<string, string[]>();
  /** Until then, a tab may hold edits that the disk never got. */
  #diskLagsUntil = 0;
  #count = 0;

  constructor(kind: Kind, seed: number) {
    this.#browser = new SimulatedBrowser(kind, seed);
    this.#dice = new Dice(seed);
  }

  async play(): Promise<void> {
    const browser = this.#browser;
    for (let count = 0; count < 3; count++) browser.add();
    await this.#work(1000);

    const faults = Object.entries(this.#faults);
    for (let step = 0; step < 14; step++) {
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
      const isOpen = ({ page, name, piece, isDeletion }: Edit) =>
        this.#browser.pages.has(page.id) &&
        !isDeletion &&
        [...page.documents].some(([open, each]) => each === name && textOf(open).includes(piece));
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
    list: async () => {
      const { server, awake } = this.#browser;
      const texts = this.#names.map((name) => [name, server.text(name)] as const);
      const stored = this.#dice.pick(awake).notes.keepOffline(Object.fromEntries(texts));
      await this.#browser.settle(stored).then(
        () => (this.#listed = new Map(texts.map(([name, text]) => [name, piecesIn(text)]))),
        (error) => expect(error.message).toContain('QuotaExceededError'),
      );
    },
    logOut: async () => {
      const browser = this.#browser;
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
    const edit = { name, page, at: this.#browser.sim.now, piece: `<${++this.#count}>` };
    const own = piecesIn(textOf(document));
    if (dice.once(8)) {
      this.#browser.server.document(name).getText().insert(0, edit.piece);
    } else if (own.length > 0 && dice.once(5)) {
      const piece = dice.pick(own);
      const index = textOf(document).indexOf(piece);
      runAs(page.id, () => document.doc.getText().delete(index, piece.length));
      this.#deleted.add(piece);
      this.#edits = this.#edits.filter((each) => each.piece !== piece);
      this.#edits.push({ ...edit, piece, isDeletion: true });
    } else {
      page.write(document, edit.piece);
      this.#edits.push({ ...edit, isDeletion: false });
    }
    if (dice.once(4)) page.close(document);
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
    const { disk, server } = this.#browser;
    const texts = new Map<string, string>();
    for (const name of this.#names) {
      const doc = new Y.Doc();
      Y.applyUpdate(doc, Y.encodeStateAsUpdate(server.document(name)));
      for (const { key, value } of [...disk.rows('copies'), ...disk.rows('edits')]) {
        if (key[0] === name) Y.applyUpdate(doc, value);
      }
      texts.set(name, doc.getText().toString());
    }
    // A deleted piece can be absent merely because its insertion is still on its way.
    const isSafe = ({ name, piece, isDeletion }: Edit) =>
      !isDeletion && texts.get(name)?.includes(piece);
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
    this.#browser.server.verdicts.clear();
    this.#browser.login = 'ann';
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
    await this.#run(100_000);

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

    const foreign = server.frames.filter(({ login }) => login !== 'ann');
    expect(foreign.flatMap(({ text }) => piecesIn(text))).toEqual([]);
    const open = browser.awake.flatMap((page) => [...page.documents.values()]);
    const stored = [...browser.disk.rows('copies'), ...browser.disk.rows('edits')];
    const present = [...open, ...stored.map(({ key }) => key[0])];
    expect(present.filter((name) => this.#removed.includes(name))).toEqual([]);

    browser.goOffline();
    for (const page of browser.awake) browser.end(page);
    const page = browser.add();
    for (const [name, pieces] of this.#listed) {
      const document = page.open(name);
      await browser.settle(document.whenLoaded);
      const expected = pieces.filter((piece) => !this.#deleted.has(piece));
      expect(piecesIn(textOf(document)), name).toEqual(expect.arrayContaining(expected));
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
    for (const edit of this.#edits) {
      const isUntrue =
        edit.page === page && !notUploaded.includes(edit.name) && !this.#isOnServer(edit);
      if (isUntrue) throw new Error(`${describeEdit(edit)} is not listed ${sim.where()}`);
    }

    for (const [document, name] of page.documents) {
      if (statusOf(name) !== 'synced' || !this.#names.includes(name)) continue;
      const text = server.text(name);
      const lacks = (piece: string) => !text.includes(piece) && !this.#deleted.has(piece);
      const piece = piecesIn(textOf(document)).find(lacks);
      if (piece) throw new Error(`${page.id} calls ${name} synced with ${piece} ${sim.where()}`);
    }
  }

  #isOnServer({ name, piece, isDeletion }: Edit): boolean {
    return this.#browser.server.text(name).includes(piece) !== isDeletion;
  }
}

const describeEdit = ({ name, piece, page, isDeletion, at }: Edit): string =>
  `${page.id}'s ${isDeletion ? 'deletion' : 'insertion'} of ${piece} in ${name} at ${at}`;

describe.each(KINDS)('with %s', (kind) => {
  it.each(seeds(6))(
    'Y70, Y71, Y74, Y79: every edit ends on the server, and no status is untrue (seed %i)',
    async (seed) => {
      const story = new Story(kind, seed);
      await story.play().catch((error) => {
        error.message = `${story.log.join('; ')}\n${error.message}`;
        throw error;
      });
    },
  );
});
