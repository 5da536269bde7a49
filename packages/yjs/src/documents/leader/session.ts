import { randomKey } from '@doyen/core/internal';
import * as Y from 'yjs';
import { reportThrown } from '../../base/guard-listeners.ts';
import { keepRedundantFormatting } from '../formatting.ts';
import { LARGE_BYTES, MAX_DOCUMENT_BYTES } from '../limits.ts';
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
  /** The server has nothing of a document that it once had. */
  onVanished(name: string): void;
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
  /** For its own id, Yjs would call `getRandomValues()` 31 times. */
  readonly #doc = new Y.Doc({ guid: randomKey() });
  readonly #host: SessionHost;
  readonly #loaded: Promise<void>;
  /** The tabs' open documents. */
  readonly #readers = new Map<Client, (notice: DocumentNotice) => void>();
  #connection: Connection | undefined;
  /** A connection that is to be replaced once the server has loaded the document. */
  #leaving: Connection | undefined;
  /** Set while an update from this device is applied. Any other update is the server's. */
  #local: { readonly author: Client | undefined; readonly isEdit: boolean } | undefined;
  /** At least the document's size. It overstates that, because it counts deleted content. */
  #bytes = 0;
  #holdCount = 0;
  #hasSynced = false;
  /** The withheld edits that the ledger had when the connection began. */
  #vetted: ReadonlySet<string> = new Set();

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
      hasGaps: () => this.#hasGaps,
      onChange: host.onChange,
    });

    keepRedundantFormatting(this.#doc);
    this.#doc.on('update', (update) => this.#onUpdate(update));
    this.#loaded = this.ledger.load({ isFirst: true }).then(() => {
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
    this.#apply(update, { author: client, isEdit: true });
    this.ledger.addEdit({ key, update }, { isStored: false });
    // A closing tab's last edit can arrive after the tab has left.
    if (!this.#readers.has(client)) this.ledger.secureEdits();
    // The edit may have deleted what was too large.
    this.#host.backlog.transfers.hurry(this.name);
  }

  /** Takes in what the connection has learned, and updates the backlog. Returns a new failure. */
  review(): Failure | undefined {
    const { name, ledger } = this;
    const { backlog } = this.#host;
    this.#reviewWithheld();
    const connection = this.#connection;

    if (connection) ledger.confirm(connection.receipt);
    if (this.#hasGaps) void ledger.shelveOrphans(() => this.#hasOnlyOrphans);
    const failure = connection?.review();

    if (connection?.isSynced) this.#onSynced({ isAccepted: !failure && !ledger.hasEdits });
    else if (connection?.isLacking && !backlog.isRefused(name)) backlog.lost.add(name);
    if (failure) backlog.onFailure(name, failure);

    if (ledger.isPending || backlog.lost.has(name)) backlog.uploads.add(name);
    else backlog.uploads.delete(name);
    if (ledger.storedVersion === backlog.downloads.get(name)) backlog.downloads.delete(name);

    // A reader keeps getting other people's edits until the next attempt.
    const isReading = connection?.failure?.type === 'read-only' && backlog.isResting(name);
    if ((connection?.failure && !isReading) || connection === this.#leaving) this.disconnect();
    return failure;
  }

  connect({ wantsOwnSocket }: { readonly wantsOwnSocket: boolean }): void {
    if (this.#connection) return;
    const { providers, backlog, onVanished, after, onChange } = this.#host;
    const { name, ledger } = this;

    if (this.#isTooLarge) this.#encode();
    if (this.#isTooLarge) {
      backlog.onFailure(name, { type: 'too-large' });
      onChange();
      return;
    }

    this.#vetted = new Set(ledger.withheld.keys());
    try {
      this.#connection = new Connection({
        doc: this.#doc,
        open: (listener) => providers.open(name, this.#doc, wantsOwnSocket, listener),
        unconfirmed: () => ledger.unconfirmed,
        isTransferLarge: () => backlog.transfers.isLarge(name),
        isDocumentLarge: () => this.#bytes > LARGE_BYTES,
        beforeLargeUpload: () => this.#beforeLargeUpload(),
        wantedVersion: () => this.#wantedVersion,
        onDownloaded: (version) => ledger.setVersion(version),
        onLive: () => this.cursors.onLive(),
        onEmpty: () => ledger.hasCopies && onVanished(name),
        after,
        onChange,
      });
      this.cursors.connect(this.#connection);
    } catch (error) {
      reportThrown(error);
      backlog.onFailure(name, { type: 'error' });
    }
  }

  /** Waits for a server that may be loading, and that would store the document without the load. */
  disconnect(): void {
    if (this.isLoading) this.#leaving = this.#connection;
    else this.#closeConnection();
  }

  /** Ends the session after a removal. */
  discard(): void {
    for (const send of this.#readers.values()) send({ type: 'removed' });
    this.ledger.discard();
    this.close();
  }

  close(): void {
    this.#readers.clear();
    this.#closeConnection();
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
    const { lost, transfers } = this.#host.backlog;
    const { hasEdits, withheld } = this.ledger;
    const isDue =
      hasEdits || withheld.size > 0 || lost.has(this.name) || this.#wantedVersion !== undefined;
    const isAwaited = this.isOpen && (!this.#hasSynced || transfers.has(this.name));
    return this.isLoaded && (isDue || isAwaited);
  }

  get isLoading(): boolean {
    return this.#connection?.isLoading ?? false;
  }

  get isSlow(): boolean {
    return this.#connection?.isSlow ?? false;
  }

  /** Whether other documents' messages are waiting behind a slow one. */
  get isBlocking(): boolean {
    return this.isSlow && !this.#connection?.isAlone;
  }

  get isDisplaced(): boolean {
    return this.#connection?.isDisplaced ?? false;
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

  get #hasGaps(): boolean {
    const { pendingStructs, pendingDs } = this.#doc.store;
    return Boolean(pendingStructs || pendingDs);
  }

  /** Whether edits are left although the server has all that the document could apply. */
  get #hasOnlyOrphans(): boolean {
    if (!this.ledger.hasEdits || !this.isSynced || this.isLoading) return false;
    return this.#connection?.receipt.has(Y.snapshot(this.#doc)) ?? false;
  }

  get #isTooLarge(): boolean {
    return this.#bytes > MAX_DOCUMENT_BYTES;
  }

  /**
   * A server that lets this release in will send it a newer one's edits anyway, so it may upload
   * them, as after a rollback (Y88b). An earlier login proves nothing, because its socket may have
   * died with the deploy.
   */
  #reviewWithheld(): void {
    const ids = [...this.ledger.withheld.keys()];
    if (ids.some((id) => !this.#vetted.has(id))) this.disconnect();
    else if (ids.length > 0 && this.isSynced) this.ledger.admitWithheld();
  }

  #onSynced({ isAccepted }: { readonly isAccepted: boolean }): void {
    const { backlog } = this.#host;
    this.#hasSynced = true;
    this.ledger.keepEmpty();
    backlog.lost.delete(this.name);
    if (this.ledger.editBytes <= LARGE_BYTES) backlog.transfers.delete(this.name);
    if (isAccepted) backlog.onAccepted(this.name);
  }

  /** The provider is about to send it, and nothing could then take it back off the link. */
  #beforeLargeUpload(): void {
    const { transfers } = this.#host.backlog;
    if (transfers.isLarge(this.name)) return;
    this.disconnect();
    transfers.setLarge(this.name);
  }

  #closeConnection(): void {
    const connection = this.#connection;
    if (!connection) return;
    this.#connection = undefined;
    this.cursors.disconnect();
    connection.close();
  }

  #encode(): Uint8Array {
    const state = Y.encodeStateAsUpdate(this.#doc);
    this.#bytes = state.length;
    return state;
  }

  #apply(update: Uint8Array, { author, isEdit }: { author: Client | undefined; isEdit: boolean }) {
    // The next attempt to connect measures the document.
    this.#bytes += update.length;
    if (this.#isTooLarge) this.#closeConnection();
    if (isEdit && this.ledger.editBytes + update.length > LARGE_BYTES) this.#beforeLargeUpload();

    // An update can release others that were waiting for it, which its author may lack too.
    this.#local = { author: this.#hasGaps ? undefined : author, isEdit };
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
    this.#connection?.onNews();
    this.ledger.addCopy(update);
  }
}
