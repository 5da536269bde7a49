import * as Y from 'yjs';
import { reportThrown } from '../../base/guard-listeners.ts';
import { MAX_DOCUMENT_BYTES } from '../limits.ts';
import type { Client, DocumentNotice, Request } from '../protocol.ts';
import { tooLarge } from '../storage-errors.ts';
import type { DocumentStore, Version } from '../store.ts';
import type { Backlog, Failure } from './backlog.ts';
import { Connection } from './connection.ts';
import { CursorRelay } from './cursor-relay.ts';
import { Ledger } from './ledger.ts';
import type { Providers } from './providers.ts';

export interface SessionHost {
  readonly store: DocumentStore;
  readonly providers: Providers;
  readonly backlog: Backlog;
  after(ms: number, act: () => void): void;
  onChange(): void;
}

/**
 * The leader's copy of one document, between the tabs, the disk and the server. The app's listeners
 * are on other copies, so nothing that they do can stop an upload.
 */
export class Session {
  readonly name: string;
  readonly ledger: Ledger;
  readonly cursors: CursorRelay;
  isLoaded = false;
  /** When a tab last opened it. */
  openedAt = 0;
  readonly #doc = new Y.Doc();
  readonly #host: SessionHost;
  readonly #loaded: Promise<void>;
  /** The tabs' open documents. */
  readonly #readers = new Map<Client, (notice: DocumentNotice) => void>();
  #connection: Connection | undefined;
  /** Set while an update from this device is applied. Any other update is the server's. */
  #local: { readonly author: Client | undefined; readonly isEdit: boolean } | undefined;
  /** At least the document's size. It overstates that, because it counts deleted content. */
  #bytes = 0;
  #holdCount = 0;
  #hasSynced = false;

  /** @param generation - The lowest that it can have, in case the disk cannot be read. */
  constructor(name: string, generation: number, host: SessionHost) {
    this.name = name;
    this.#host = host;
    this.cursors = new CursorRelay(this.#readers);
    this.ledger = new Ledger({
      name,
      generation,
      store: host.store,
      hasStoredEdits: host.backlog.uploads.has(name),
      apply: (update, isEdit) => this.#apply(update, { author: undefined, isEdit }),
      encodeState: () => this.#encode(),
      onChange: host.onChange,
    });

    this.#doc.on('update', (update) => this.#onUpdate(update));
    this.#loaded = this.ledger.load().then(() => {
      this.isLoaded = true;
      host.onChange();
    });
  }

  async holdUntilLoaded(): Promise<void> {
    this.#holdCount += 1;
    await this.#loaded;
    // The caller continues in a microtask, which may come after the next review.
    this.#host.after(0, () => {
      this.#holdCount -= 1;
      this.#host.onChange();
    });
  }

  join(client: Client, stateVector: Uint8Array, send: (notice: DocumentNotice) => void): void {
    const update = Y.encodeStateAsUpdate(this.#doc, stateVector);
    const snapshot = Y.encodeSnapshot(Y.snapshot(this.#doc));
    this.#readers.set(client, send);
    this.openedAt = performance.now();
    const { generation, hasEdits } = this.ledger;
    send({ type: 'opened', generation, update, snapshot, isEdit: hasEdits });
    this.cursors.onJoin(client);
  }

  leave(client: Client): void {
    if (!this.#readers.delete(client)) return;
    this.cursors.onLeave(client);
    // A tab that crashes can lose its last writes, on which the other tabs' edits may depend.
    this.ledger.secureEdits();
    this.#host.onChange();
  }

  edit({ client, key, update }: Request & { type: 'edit' }): void {
    this.ledger.addEdit({ key, update }, { isStored: false });
    this.#apply(update, { author: client, isEdit: true });
  }

  /** Takes in what the connection has learned, and updates the backlog. Returns a new failure. */
  review(): Failure | undefined {
    const { name, ledger } = this;
    const { backlog } = this.#host;
    const connection = this.#connection;

    this.#hasSynced ||= this.isSynced;
    if (connection) ledger.confirm(connection.receipt);
    if (ledger.isPending) backlog.uploads.add(name);
    else backlog.uploads.delete(name);
    if (ledger.storedVersion === backlog.downloads.get(name)) backlog.downloads.delete(name);

    const failure = connection?.review();
    if (failure) backlog.onFailure(name, failure);
    else if (connection?.isSynced && !ledger.hasEdits) backlog.onAccepted(name);

    // A reader keeps getting other people's edits until the next attempt.
    const isReading = connection?.failure === 'read-only' && backlog.isResting(name);
    if (connection?.failure && !isReading) this.disconnect();
    return failure;
  }

  connect(): void {
    if (this.#connection) return;
    const { providers, backlog, after, onChange } = this.#host;
    const { name, ledger } = this;

    if (this.#isTooLarge) this.#encode();
    if (this.#isTooLarge) {
      backlog.onFailure(name, 'refused');
      onChange();
      return;
    }

    try {
      this.#connection = new Connection({
        doc: this.#doc,
        open: (listener) => providers.open(name, this.#doc, listener),
        unconfirmed: () => ledger.unconfirmed,
        wantedVersion: () => this.#wantedVersion,
        onDownloaded: (version) => ledger.setVersion(version),
        onLive: () => this.cursors.onLive(),
        after,
        onChange,
      });
      this.cursors.connect(this.#connection);
    } catch (error) {
      reportThrown(error);
      backlog.onFailure(name, 'error');
    }
  }

  disconnect(): void {
    const connection = this.#connection;
    if (!connection) return;
    this.#connection = undefined;
    this.cursors.disconnect();
    connection.close();
  }

  /** Ends the session after a removal. */
  discard(): void {
    for (const send of this.#readers.values()) send({ type: 'removed' });
    this.ledger.discard();
    this.close();
  }

  close(): void {
    this.#readers.clear();
    this.disconnect();
    this.ledger.close();
    this.#doc.destroy();
  }

  get generation(): number {
    return this.ledger.generation;
  }

  get isOpen(): boolean {
    return this.#readers.size > 0;
  }

  /** Whether a request is waiting to use it. */
  get isHeld(): boolean {
    return this.#holdCount > 0;
  }

  /** Whether it has something to upload or download. */
  get hasWork(): boolean {
    const isDue = this.ledger.hasEdits || this.#wantedVersion !== undefined;
    return this.isLoaded && (isDue || (this.isOpen && !this.#hasSynced));
  }

  get hasProvider(): boolean {
    return this.#connection !== undefined;
  }

  get hasSocket(): boolean {
    return this.#connection?.hasSocket ?? false;
  }

  get isLive(): boolean {
    return this.#connection?.isLive ?? false;
  }

  get isSynced(): boolean {
    return this.#connection?.isSynced ?? false;
  }

  get storageError(): string | undefined {
    const isOverLimit = this.#isTooLarge && this.#host.backlog.isRefused(this.name);
    return this.ledger.error ?? (isOverLimit ? tooLarge(this.name) : undefined);
  }

  get #wantedVersion(): Version | undefined {
    const version = this.#host.backlog.downloads.get(this.name);
    return version === this.ledger.version ? undefined : version;
  }

  get #isTooLarge(): boolean {
    return this.#bytes > MAX_DOCUMENT_BYTES;
  }

  #encode(): Uint8Array {
    const state = Y.encodeStateAsUpdate(this.#doc);
    this.#bytes = state.length;
    return state;
  }

  #apply(update: Uint8Array, { author, isEdit }: { author: Client | undefined; isEdit: boolean }) {
    // The next attempt to connect measures the document.
    this.#bytes += update.length;
    if (this.#isTooLarge) this.disconnect();

    // An update can release others that were waiting for it, which its author may lack too.
    const { pendingStructs, pendingDs } = this.#doc.store;
    this.#local = { author: pendingStructs || pendingDs ? undefined : author, isEdit };
    try {
      Y.applyUpdate(this.#doc, update, this.#connection?.originOfEdits);
    } finally {
      this.#local = undefined;
    }
  }

  #onUpdate(update: Uint8Array): void {
    const { author, isEdit = false } = this.#local ?? {};
    for (const [client, send] of this.#readers) {
      if (client !== author) send({ type: 'update', update, isEdit });
    }

    if (this.#local) return;
    this.#bytes += update.length;
    this.ledger.addCopy(update);
  }
}
