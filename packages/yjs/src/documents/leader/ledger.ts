import { type Edits, editsIn } from '../../base/edits.ts';
import { mergeUpdates } from '../../base/update.ts';
import { inGeneration, type RowKey, schemaVersionOf } from '../row-keys.ts';
import { damaged, failedTo } from '../storage-errors.ts';
import type { DocumentStore, Row, Version } from '../store.ts';
import type { Receipt } from './receipt.ts';
import { WriteGroup } from './write-group.ts';

interface LedgerOptions {
  readonly name: string;
  readonly generation: number;
  readonly store: DocumentStore;
  readonly hasStoredEdits: boolean;
  /** Applies a row to the document. Throws if it is damaged. */
  apply(update: Uint8Array, isEdit: boolean): void;
  encodeState(): Uint8Array;
  /** Whether the document holds updates that wait for others. */
  hasGaps(): boolean;
  onChange(): void;
}

interface Edit extends Row {
  readonly content: Edits;
  /** False if the leader has only been told of the row, which its tab may fail to write. */
  readonly isStored: boolean;
}

/** What is to be written. A row is deleted only once its content is stored elsewhere. */
interface Changes {
  /** Updates that the server has. */
  readonly copies: Uint8Array[];
  /** Edits that replace several others. */
  merged: Row[];
  readonly obsolete: RowKey[];
  /**
   * Edits that move to the copies as they are. A damaged one can never be uploaded, but is kept.
   * An older release must still find its own, or its editor would see only half of a change.
   */
  readonly moved: Row[];
  /** By when they must be written. Only confirmations can wait, whose rows stand in for them. */
  dueAt: number;
}

/** Knows which edits of one document the server has yet to confirm, and keeps the disk in step. */
export class Ledger {
  generation: number;
  /** The version that the document has in memory, and the one that it has on the disk. */
  version: Version | undefined;
  storedVersion: Version | undefined;
  /** The stored edits of a higher `schemaVersion`, by id. The document does not have them. */
  readonly withheld = new Map<string, Row>();
  /** Whether the disk has the document. */
  isStored = false;
  readonly #options: LedgerOptions;
  /** The unconfirmed edits, by their rows' ids. */
  readonly #edits = new Map<string, Edit>();
  /** The rows of copies that the document includes, by id. */
  readonly #copies = new Map<string, { key: RowKey; bytes: number }>();
  /** Beyond this size of the edits, the whole document may be much smaller than they are. */
  #maxEditBytes = MIN_BLOAT_BYTES;
  #changes = noChanges();
  #writing: Changes | undefined;
  /** Whether the disk has edits that could not be read yet. */
  #hasUnreadEdits: boolean;
  #loading = Promise.resolve();
  #isShelving = false;
  #isDamaged = false;
  #readError: string | undefined;
  #writeError: string | undefined;
  #writesAlone = false;
  /** When a tab last sent an edit. */
  #editedAt = -Infinity;
  #isClosed = false;
  /** Also stops a write that is under way. */
  #isDiscarded = false;

  constructor(options: LedgerOptions) {
    this.#options = options;
    this.generation = options.generation;
    this.#hasUnreadEdits = options.hasStoredEdits;
  }

  /** Applies the rows that are new. It never rejects. */
  load({ isFirst }: { readonly isFirst: boolean }): Promise<void> {
    this.#loading = this.#read(isFirst).then(this.#options.onChange);
    return this.#loading;
  }

  /** Loads again if the disk has an edit that no tab has reported. */
  async expect(keys: readonly RowKey[]): Promise<void> {
    await this.#loading;
    const known = this.#obsoleteIds;
    if (keys.every(([, , id]) => this.#edits.has(id) || this.withheld.has(id) || known.has(id)))
      return;
    await this.load({ isFirst: false });
    this.#hasUnreadEdits ||= this.#readError !== undefined;
  }

  /**
   * The document must have the edit already, because it may replace the rows.
   *
   * @throws Error if the update is malformed.
   */
  addEdit({ key, update }: Row, { isStored }: Pick<Edit, 'isStored'>): void {
    this.#edits.set(key[2], { key, update, content: editsIn(update), isStored });
    if (!isStored) this.#editedAt = performance.now();
    if (bytesOf(this.#ownEdits) > this.#maxEditBytes) this.#compactEdits();
    if (this.#ownEdits.length > MAX_ROWS) this.#mergeEdits();
  }

  /** Drops the edits that a newer release has uploaded, given the keys of those on the disk. */
  dropUploaded(keys: readonly RowKey[], { isRefused }: { isRefused: boolean }): void {
    if (this.withheld.size === 0 && !isRefused) return;
    const ids = new Set(keys.map(([, , id]) => id));
    for (const id of this.withheld.keys()) if (!ids.has(id)) this.withheld.delete(id);

    // A row is also missing if its tab has failed to write it, so only its copy is proof.
    const isMissing = [...this.#edits.keys()].some((id) => !ids.has(id));
    if (isRefused && isMissing) void this.load({ isFirst: false });
  }

  admitWithheld(): void {
    const rows = [...this.withheld.values()];
    this.withheld.clear();
    for (const row of rows) this.#readEdit(row);
  }

  /** Gives an empty document a row, which shows that it has been downloaded. */
  keepEmpty(): void {
    const isWritten = this.isStored || this.#writing || this.#changes.copies.length > 0;
    if (!isWritten && !this.hasEdits) this.addCopy(EMPTY_UPDATE);
  }

  addCopy(update: Uint8Array): void {
    this.#changes.copies.push(update);
    this.#changes.dueAt = 0;
    this.#options.onChange();
  }

  setVersion(version: Version): void {
    this.version = version;
    this.#changes.dueAt = 0;
  }

  confirm(receipt: Pick<Receipt, 'has'>): void {
    for (const [id, { key, update, content }] of this.#edits) {
      if (!receipt.has(content)) continue;
      this.#edits.delete(id);
      this.#changes.obsolete.push(key);
      this.#changes.dueAt = Math.min(this.#changes.dueAt, performance.now() + MAX_WAIT_MS);
      if (!this.#isOlder(key)) this.#changes.copies.push(update);
      else this.#changes.moved.push({ key: inGeneration(key, this.generation), update });
    }
  }

  /**
   * Moves the edits to the copies if they build on one that a tab has taken along. No server could
   * confirm them, and no tab shows them. If that edit turns up, they are uploaded with it.
   */
  async shelveOrphans(hasOnlyOrphans: () => boolean): Promise<void> {
    if (this.#isShelving || this.hasFailed || !hasOnlyOrphans()) return;

    // The missing edit may be in a row that its tab never reported.
    this.#isShelving = true;
    await this.load({ isFirst: false });
    this.#isShelving = false;
    if (this.hasFailed || !hasOnlyOrphans()) return;

    this.confirm({ has: () => true });
    this.#options.onChange();
  }

  /** Stores the edits that the leader has only been told about. */
  secureEdits(): void {
    if ([...this.#edits.values()].some(({ isStored }) => !isStored)) this.#mergeEdits();
  }

  /**
   * After a failure, only a retry writes, or a full disk would be tried on every keystroke.
   * Returns the write, if one has begun. It never rejects.
   */
  save(group?: WriteGroup): Promise<void> | undefined {
    if (this.#writing || this.#writeError || !this.#hasChanges) return undefined;
    return this.#write(this.#writesAlone ? undefined : group);
  }

  retry(): void {
    if (this.#readError) void this.load({ isFirst: false });
    if (this.#writeError && !this.#writing) void this.#write();
  }

  discard(): void {
    this.#isDiscarded = true;
    this.#isClosed = true;
  }

  close(): void {
    this.secureEdits();
    if (!this.#writeError) void this.#write();
    this.#isClosed = true;
  }

  get hasEdits(): boolean {
    return this.#edits.size > 0;
  }

  get editBytes(): number {
    return bytesOf([...this.#edits.values()]);
  }

  /** Whether the server has ever sent or confirmed something. */
  get hasCopies(): boolean {
    return [...this.#copies.values()].some(({ bytes }) => bytes > EMPTY_UPDATE.length);
  }

  get isSecuring(): boolean {
    return this.hasEdits && this.#changes.merged.length + (this.#writing?.merged.length ?? 0) > 0;
  }

  get unconfirmed(): Edits[] {
    return [...this.#edits.values()].map(({ content }) => content);
  }

  /**
   * Whether the document belongs in `notUploaded`. A confirmed edit counts until the disk says so,
   * or a reload would list it again.
   */
  get isPending(): boolean {
    const isRecording = !this.#writeError && this.#obsoleteIds.size > 0;
    return this.hasEdits || this.#hasUnreadEdits || isRecording || this.withheld.size > 0;
  }

  /** Whether nothing would be lost with this object, except copies that do not fit on the disk. */
  get canRelease(): boolean {
    const isSaved = this.#writeError ? this.#changes.obsolete.length === 0 : !this.#hasChanges;
    return !this.#writing && isSaved;
  }

  /** How long saving should wait for the next keystroke, so that both cost one write. */
  get waitMs(): number {
    const { dueAt, merged } = this.#changes;
    if (!this.#hasChanges || merged.length > 0) return 0;
    return Math.max(0, Math.min(dueAt, this.#editedAt + PAUSE_MS) - performance.now());
  }

  get hasFailed(): boolean {
    return (this.#writeError ?? this.#readError) !== undefined;
  }

  get error(): string | undefined {
    const damage = this.#isDamaged ? damaged(this.#options.name) : undefined;
    return this.#writeError ?? this.#readError ?? damage;
  }

  get #hasChanges(): boolean {
    const { copies, obsolete } = this.#changes;
    return copies.length + obsolete.length > 0 || this.version !== this.storedVersion;
  }

  get #obsoleteIds(): Set<string> {
    const keys = [...this.#changes.obsolete, ...(this.#writing?.obsolete ?? [])];
    return new Set(keys.map(([, , id]) => id));
  }

  /** The edits that may be merged, which would hide an older release's from it. */
  get #ownEdits(): Edit[] {
    return [...this.#edits.values()].filter(({ key }) => !this.#isOlder(key));
  }

  #isOlder(key: RowKey): boolean {
    return schemaVersionOf(key) < this.#options.store.schemaVersion;
  }

  /** An older release keeps its copies, which its tabs may add to, or need after a rollback. */
  get #ownCopies(): { key: RowKey; bytes: number }[] {
    return [...this.#copies.values()].filter(({ key }) => !this.#isOlder(key));
  }

  /** Rows keep deleted content, so a value that is replaced again and again would fill the disk. */
  #isBloated(added: Uint8Array[]): boolean {
    const sizes = this.#ownCopies.map(({ bytes }) => bytes);
    const total = [...sizes, ...added.map(({ length }) => length)].reduce(
      (sum, size) => sum + size,
      0,
    );
    return sizes.length >= MAX_ROWS || total > 1.5 * Math.max(MIN_BLOAT_BYTES, ...sizes);
  }

  async #read(isFirst: boolean): Promise<void> {
    const { store, name } = this.#options;
    try {
      const { generation, copies, edits, newerEdits, exists } = await store.read(name);
      if (isFirst) this.generation = Math.max(this.generation, generation);
      // Rows of a later generation belong to the session that will replace this one.
      if (this.#isClosed || generation > this.generation) return;

      const obsolete = this.#obsoleteIds;
      for (const row of copies) if (!this.#copies.has(row.key[2])) this.#readCopy(row);
      const waiting = new Set(edits.map(({ key }) => key[2]));
      for (const { key } of copies) if (!waiting.has(key[2])) this.#edits.delete(key[2]);
      const isNew = ({ key }: Row): boolean => !this.#edits.has(key[2]) && !obsolete.has(key[2]);
      for (const row of edits) if (isNew(row)) this.#readEdit(row);
      for (const row of newerEdits) if (isNew(row)) this.withheld.set(row.key[2], row);
      this.isStored ||= exists;
      this.#hasUnreadEdits = false;
      this.#readError = undefined;
    } catch (error) {
      this.#readError = failedTo('read', error);
    }
  }

  #readCopy({ key, update }: Row): void {
    try {
      this.#options.apply(update, false);
      this.#copies.set(key[2], { key, bytes: update.length });
    } catch {
      this.#isDamaged = true;
    }
  }

  #readEdit(row: Row): void {
    try {
      this.#options.apply(row.update, true);
      this.addEdit(row, { isStored: true });
    } catch {
      this.#isDamaged = true;
      this.#changes.moved.push(row);
      this.#changes.obsolete.push(row.key);
    }
  }

  /** Replaces the edits with the whole document, if they are mostly content that is deleted. */
  #compactEdits(): void {
    const { hasGaps, encodeState } = this.#options;
    // The document would include the updates behind the gap, which no server can confirm.
    if (hasGaps()) return;

    const state = encodeState();
    this.#maxEditBytes = Math.max(MIN_BLOAT_BYTES, 2 * state.length);
    const edits = this.#ownEdits;
    if (bytesOf(edits) > this.#maxEditBytes) this.#replaceEdits(edits, state);
  }

  /** Leaves out the old rows that are large, or each merger would write them again. */
  #mergeEdits(): void {
    const all = this.#ownEdits;
    let laterBytes = bytesOf(all);
    const first = all.findIndex(({ update, isStored }) => {
      laterBytes -= update.length;
      return !isStored || update.length * MERGE_RATIO <= laterBytes;
    });

    const edits = all.slice(first);
    this.#replaceEdits(edits, mergeUpdates(edits.map(({ update }) => update)));
  }

  #replaceEdits(edits: readonly Edit[], update: Uint8Array): void {
    const key = this.#options.store.newKey(this.#options.name, this.generation);
    for (const edit of edits) {
      this.#edits.delete(edit.key[2]);
      this.#changes.obsolete.push(edit.key);
    }

    this.#edits.set(key[2], { key, update, content: editsIn(update), isStored: true });
    this.#changes.merged.push({ key, update });
    this.#dropStaleMergers();
  }

  /** A merged row need not be written once it is confirmed, or is part of a later one. */
  #dropStaleMergers(): void {
    this.#changes.merged = this.#changes.merged.filter(({ key }) => this.#edits.has(key[2]));
  }

  async #write(group = new WriteGroup(this.#options.store)): Promise<void> {
    const { store, name, encodeState, onChange } = this.#options;
    const { version, generation } = this;
    const changes = this.#changes;
    const { copies, merged, obsolete, moved } = changes;
    if (this.#isClosed || !this.#hasChanges) return;
    const replaced = this.#isBloated(copies) ? this.#ownCopies.map(({ key }) => key) : [];
    this.#changes = noChanges();
    this.#writing = changes;

    const update = replaced.length > 0 ? encodeState() : copies.length > 0 && mergeUpdates(copies);
    const key = store.newKey(name, generation);
    try {
      await group.add({
        name,
        generation,
        added: { copies: update ? [...moved, { key, update }] : moved, edits: merged },
        deleted: { copies: replaced, edits: obsolete },
        version: version === this.storedVersion ? undefined : version,
        isDiscarded: () => this.#isDiscarded,
      });

      for (const [, , id] of replaced) this.#copies.delete(id);
      if (update) this.#copies.set(key[2], { key, bytes: update.length });
      this.isStored = true;
      this.storedVersion = version;
      this.#writeError = undefined;
    } catch (error) {
      this.#changes = combine(changes, this.#changes);
      this.#dropStaleMergers();
      // Another document may have been the one that did not fit.
      if (group.isShared) this.#writesAlone = true;
      else this.#writeError = failedTo('store', error);
    }

    this.#writing = undefined;
    onChange();
  }
}

const bytesOf = (rows: readonly Row[]): number =>
  rows.reduce((sum, { update }) => sum + update.length, 0);

const noChanges = (): Changes => ({
  copies: [],
  merged: [],
  obsolete: [],
  moved: [],
  dueAt: Infinity,
});

function combine(earlier: Changes, later: Changes): Changes {
  return {
    copies: [...earlier.copies, ...later.copies],
    merged: [...earlier.merged, ...later.merged],
    obsolete: [...earlier.obsolete, ...later.obsolete],
    moved: [...earlier.moved, ...later.moved],
    dueAt: 0,
  };
}

/**
 * Typing has paused after this long. Until an edit is recorded, its tab would store the document
 * again if site data were cleared (Y78), so a longer pause would leave more after a logout.
 */
const PAUSE_MS = 200;
const MAX_WAIT_MS = 5 * PAUSE_MS;
/** Beyond this many rows of edits or of copies, they are merged into one. */
const MAX_ROWS = 200;
/** A row is merged again once the later ones are this many times as large. */
const MERGE_RATIO = 8;
const EMPTY_UPDATE = Uint8Array.of(0, 0);
const MIN_BLOAT_BYTES = 2 ** 16;
