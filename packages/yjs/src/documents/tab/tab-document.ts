import {
  Awareness,
  applyAwarenessUpdate,
  encodeAwarenessUpdate,
  removeAwarenessStates,
} from 'y-protocols/awareness';
import * as Y from 'yjs';
import { covers, updateBeyond } from '../../base/edits.ts';
import { guardListeners } from '../../base/guard-listeners.ts';
import { mergeUpdates } from '../../base/update.ts';
import { keepRedundantFormatting } from '../formatting.ts';
import type { Client, DocumentNotice } from '../protocol.ts';
import { ANY_GENERATION } from '../row-keys.ts';
import { damaged, failedTo } from '../storage-errors.ts';
import type { DocumentStore } from '../store.ts';
import type { OpenDocument } from '../types.ts';
import { EditWriter } from './edit-writer.ts';
import type { LeaderLink } from './leader-link.ts';
import { watchSubdocuments } from './subdocuments.ts';

export interface DocumentOwner {
  readonly store: DocumentStore;
  readonly link: LeaderLink;
  /** Whether the last report has this document in `notUploaded`. */
  isReported(name: string): boolean;
  /** Whether it has this document in `notStored`. */
  isUnstored(name: string): boolean;
  /** Whether it has this document in `connected`. */
  isConnected(name: string): boolean;
  onChange(): void;
}

/** Lasts until the document has loaded, and a leader is listening. */
interface Startup {
  isLoaded: boolean;
  /** Send the edits so far. */
  readonly sends: (() => void)[];
}

/** Lasts from one `open` request to the next, because each leader starts without the document. */
interface Subscription {
  isAnswered: boolean;
  /** What must happen before the leader's list is known to account for this document's content. */
  awaited: 'opened' | 'report' | undefined;
  /** Whether the request went to a leader that had synced, and so has all that the server has. */
  readonly isAfterSync?: true;
}

/** The document's place on the disk, until site data is cleared. */
interface Copy {
  generation: number;
  /** Set while the document stays off the disk, from a clearing of site data to the next edit. */
  isCleared: boolean;
}

/**
 * One `open()`. It stores each edit itself, and sends it to the leader at the same time, because a
 * tab that closes may complete only one of the two.
 */
export class TabDocument {
  readonly name: string;
  readonly client: Client;
  readonly handle: OpenDocument;
  isClosed = false;
  readonly #doc = new Y.Doc();
  readonly #awareness = new Awareness(this.#doc);
  readonly #owner: DocumentOwner;
  readonly #writer: EditWriter;
  #startup: Startup | undefined;
  #subscription: Subscription = { isAnswered: false, awaited: undefined };
  #copy: Copy = { generation: ANY_GENERATION, isCleared: false };
  #readError: string | undefined;
  /** Whether the app is in a transaction, whose `update` event is yet to come. */
  #isEditing = false;
  /** This task's edits, which become one row. */
  readonly #batch: Uint8Array[] = [];
  /** The number of the last edit's request, which is `Infinity` while that waits. */
  #lastEdit = 0;
  #isEnded = false;
  /** Whether it has been on the disk or in sync, which is all that an empty one can show. */
  #hasArrived = false;

  constructor(name: string, owner: DocumentOwner) {
    const [doc, awareness] = [this.#doc, this.#awareness];
    this.name = name;
    this.client = doc.clientID;
    this.#owner = owner;
    this.#writer = new EditWriter({
      store: owner.store,
      newKey: () => owner.store.newKey(name, this.#copy.generation),
      onChange: () => this.#onWritten(),
    });

    guardListeners(doc, awareness);
    keepRedundantFormatting(doc);
    watchSubdocuments(name, doc);
    doc.on('update', (update, origin) => origin !== this && this.#onEdit(update));
    doc.on('beforeTransaction', ({ origin }) => (this.#isEditing ||= origin !== this));
    doc.on('afterAllTransactions', () => (this.#isEditing = false));
    doc.on('destroy', () => this.#onDestroy());
    awareness.on('update', (_changes: unknown, origin: unknown) => {
      if (origin !== this && origin !== 'timeout') this.#sendCursor();
    });

    const startup: Startup = { isLoaded: false, sends: [] };
    this.#startup = startup;
    const whenLoaded = this.#load(startup);
    this.handle = { doc, awareness, whenLoaded, [Symbol.dispose]: () => doc.destroy() };
  }

  /** Starts over with a leader that may know nothing of this document. */
  attach(): void {
    if (this.#startup) {
      this.#begin();
      return;
    }

    if (this.isClosed) {
      // Its edits may build on another tab's, which the last leader has taken along.
      this.#shareAll();
      return;
    }

    this.#subscription = { isAnswered: false, awaited: this.#mayHaveEdits ? 'opened' : undefined };
    this.#removeCursors([...this.#awareness.meta.keys()]);
    this.#sendOpen();
  }

  onNotice(notice: DocumentNotice): void {
    const awareness = this.#awareness;
    if (notice.type === 'removed') this.end();
    else if (this.isClosed) return;
    else if (notice.type === 'opened') this.#onOpened(notice);
    else if (notice.type === 'update') this.#apply(notice);
    else if (notice.type === 'cursors') applyAwarenessUpdate(awareness, notice.update, this);
    else if (notice.type === 'cursors-left') this.#removeCursors(notice.clients);
    else if (notice.type === 'announce') awareness.setLocalState(awareness.getLocalState());
  }

  onReport(): void {
    if (this.#subscription.awaited === 'report') this.#subscription.awaited = undefined;
    this.#hasArrived ||= this.isAttached && this.#owner.isConnected(this.name);
    this.#discardIfUploaded();

    // After a clearing, the leader lacks everything until it has synced. Only then does its answer
    // show whether this tab has the last copy of something, as after the server was restored.
    const isUnchecked = this.#copy.isCleared && this.isAttached && !this.#subscription.isAfterSync;
    if (isUnchecked && this.#owner.isConnected(this.name)) {
      this.#subscription = { isAnswered: false, awaited: undefined, isAfterSync: true };
      this.#sendOpen();
    }
  }

  /**
   * Stores the document again only if it has edits to upload. Clearing site data usually means a
   * logout, after which the user expects nothing to be left on the computer.
   */
  onCleared(): void {
    this.#writer.discard();
    this.#copy = { generation: ANY_GENERATION, isCleared: !this.#mayHaveEdits };
    this.#shareAll();
  }

  /** Closes the document, and stores nothing more. */
  end(): void {
    this.#isEnded = true;
    this.#writer.discard();
    if (!this.isClosed) this.#doc.destroy();
    this.#owner.onChange();
  }

  /** Whether the current leader has answered `open`. */
  get isAttached(): boolean {
    return !this.isClosed && this.#subscription.isAnswered;
  }

  /** Whether it has anything of the document, or `undefined` while it reads the disk. */
  get hasCopy(): boolean | undefined {
    if (this.#hasArrived || this.#doc.store.clients.size > 0) return true;
    return this.#startup?.isLoaded === false ? undefined : false;
  }

  /** Whether it may have an edit that the last report does not account for. */
  get isAhead(): boolean {
    const isSending = this.#batch.length > 0 || this.#lastEdit > this.#owner.link.handled;
    return isSending || this.#subscription.awaited !== undefined;
  }

  /** A closed document is kept until the leader lists its edits, and they are safe without it. */
  get isFinished(): boolean {
    if (this.#isEnded) return true;
    if (!this.isClosed || this.isAhead || !this.#writer.isDone) return false;

    // Its own edits are stored, but another tab's, on which they build, may not be.
    return this.#lastEdit === 0 || !this.#owner.isUnstored(this.name);
  }

  get storageError(): string | undefined {
    return this.#writer.error ?? this.#readError;
  }

  get #mayHaveEdits(): boolean {
    return this.isAhead || this.#owner.isReported(this.name);
  }

  async #load(startup: Startup): Promise<void> {
    try {
      const { generation, copies, edits, exists } = await this.#owner.store.read(this.name);
      this.#hasArrived = exists;
      this.#copy.generation = generation;
      const applyRows = () => [...copies, ...edits].map(({ update }) => this.#applyRow(update));
      if (!this.isClosed) Y.transact(this.#doc, applyRows, this, false);
    } catch (error) {
      this.#readError = failedTo('read', error);
    }

    startup.isLoaded = true;
    this.#begin();
    this.#owner.onChange();
  }

  #begin(): void {
    const startup = this.#startup;
    if (!startup?.isLoaded || !this.#owner.link.isAttached) return;

    this.#startup = undefined;
    for (const send of startup.sends) send();
    if (!this.isClosed) this.#sendOpen();
  }

  #applyRow(update: Uint8Array): void {
    try {
      Y.applyUpdate(this.#doc, update);
    } catch {
      this.#readError = damaged(this.name);
    }
  }

  #apply({ update, isEdit }: { update: Uint8Array; isEdit: boolean }): void {
    if (isEdit && !this.#subscription.awaited) {
      this.#subscription.awaited = 'report';
      this.#owner.onChange();
    }
    Y.applyUpdate(this.#doc, update, this);
  }

  /** Whatever the leader lacks counts as an edit, because its author may have crashed unsaved. */
  #onOpened(notice: DocumentNotice & { type: 'opened' }): void {
    // A tab that never learned its generation would outlive every removal that it misses.
    if (this.#copy.generation === ANY_GENERATION) this.#copy.generation = notice.generation;

    // Since a clearing, it may have received edits that only it has left.
    if (this.#subscription.awaited === 'opened') this.#copy.isCleared = false;

    this.#subscription.isAnswered = true;
    this.#subscription.awaited = undefined;
    // The leader has read the same rows, and reports what is still wrong with them.
    this.#readError = undefined;

    // This comes first, because it can release a stored edit that was waiting behind a gap.
    this.#apply(notice);
    const theirs = Y.decodeSnapshot(notice.snapshot);
    if (!covers(theirs, Y.snapshot(this.#doc))) {
      if (this.#subscription.isAfterSync) this.#copy.isCleared = false;
      this.#share(updateBeyond(theirs, this.#doc));
    }
    this.#owner.onChange();
  }

  #onEdit(update: Uint8Array): void {
    if (this.#batch.push(update) > 1) return;
    this.#owner.onChange();
    queueMicrotask(() => this.#flush());
  }

  #flush(): void {
    const batch = this.#batch.splice(0);
    if (batch.length === 0) return;

    // The first edit after a clearing is useless without the rest of the document.
    const edit = this.#copy.isCleared ? Y.encodeStateAsUpdate(this.#doc) : mergeUpdates(batch);
    this.#copy.isCleared = false;
    this.#share(edit);
  }

  #shareAll(): void {
    if (!this.#copy.isCleared && !this.#isEnded) this.#share(Y.encodeStateAsUpdate(this.#doc));
  }

  #share(update: Uint8Array): void {
    if (this.#copy.isCleared || this.#isEnded) return;
    const { name, client } = this;
    const key = this.#owner.store.newKey(name, this.#copy.generation);
    this.#writer.write([{ key, update }]);

    const send = (): void => {
      const edit = { name, client, generation: this.#copy.generation, update, key };
      if (!this.#isEnded) this.#lastEdit = this.#owner.link.send({ type: 'edit', ...edit });
    };
    this.#lastEdit = Infinity;
    if (this.#startup) this.#startup.sends.push(send);
    else send();
  }

  #onWritten(): void {
    if (this.#isEnded) this.#writer.discard();
    this.#discardIfUploaded();
    this.#owner.onChange();
  }

  /** Once the server has the rejected edits, they are the leader's to store. */
  #discardIfUploaded(): void {
    if (!this.#mayHaveEdits) this.#writer.discard();
  }

  #onDestroy(): void {
    const { name, client } = this;
    this.isClosed = true;
    this.#flush();

    // An answer to `open` no longer counts, and Yjs emits no `update` for an edit whose observer
    // has closed the document. In both cases, the leader gets everything instead.
    if (this.#subscription.awaited === 'opened' || this.#isEditing) {
      this.#subscription.awaited = undefined;
      this.#copy.isCleared &&= !this.#isEditing;
      this.#shareAll();
    }
    this.#owner.link.send({ type: 'close', name, client });
    this.#owner.onChange();
  }

  #sendOpen(): void {
    const { name, client } = this;
    const stateVector = Y.encodeStateVector(this.#doc);
    const generation = this.#copy.generation;
    this.#owner.link.send({ type: 'open', name, client, generation, stateVector });
  }

  #sendCursor(): void {
    const { name, client } = this;
    if (!this.isAttached) return;
    const update = encodeAwarenessUpdate(this.#awareness, [client]);
    this.#owner.link.send({ type: 'cursor', name, client, update });
  }

  #removeCursors(clients: Client[]): void {
    const others = clients.filter((client) => client !== this.client);
    removeAwarenessStates(this.#awareness, others, this);
    // A new connection repeats a cursor with the same clock, which would otherwise be ignored.
    for (const client of others) this.#awareness.meta.delete(client);
  }
}
