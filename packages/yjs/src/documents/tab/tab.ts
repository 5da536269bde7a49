import { withResolvers } from '@doyen/core/internal';
import { MAX_OPEN_DOCUMENTS } from '../limits.ts';
import { ownLeaders } from '../own-leader.ts';
import type { Client, DocumentNotice, Report, Request } from '../protocol.ts';
import type { DocumentStore } from '../store.ts';
import type { DocumentsSnapshot, OpenDocument } from '../types.ts';
import { Copies } from './copies.ts';
import { LeaderLink, type Resource } from './leader-link.ts';
import { NO_PROGRESS, type OpenStatus, Snapshots } from './snapshot.ts';
import { TabDocument } from './tab-document.ts';

/**
 * This tab's open documents and what it knows of the others, from a login until `forget()`. It
 * takes part in the election for as long as it is in use, or has something to upload or download.
 */
export class Tab {
  readonly store: DocumentStore;
  readonly #resource: Resource;
  readonly #onChange: () => void;
  readonly #documents = new Map<Client, TabDocument>();
  readonly #snapshots = new Snapshots();
  readonly #copies = new Copies();
  #link: LeaderLink | undefined;
  #progress = NO_PROGRESS;
  #notUploaded = new Set<string>();
  #connected = new Set<string>();
  #hasReport = false;
  #userCount = 0;
  #isStale = false;
  /** Resolves when the pending change is announced. */
  #nextChange = withResolvers<void>();
  #isChangeDue = false;

  /** @param onChange - Runs in a microtask, because `open()` and edits can happen in a render. */
  constructor(store: DocumentStore, resource: Resource, onChange: () => void) {
    this.#resource = resource;
    this.#onChange = onChange;
    this.store = store;
    this.store.addEventListener('cleared', () => this.#onCleared());
    this.store.addEventListener('forgotten', () => this.#onForgotten());
  }

  open(name: string): OpenDocument {
    const document = new TabDocument(name, {
      store: this.store,
      link: this.#connect(),
      isReported: (name) => this.#notUploaded.has(name),
      isUnstored: (name) => this.#progress.notStored.includes(name),
      isConnected: (name) => this.#connected.has(name),
      onChange: () => this.#changed(),
    });
    this.#documents.set(document.client, document);
    this.#changed();
    return document.handle;
  }

  /** Closes this tab's documents of that name, deletes the copy, and returns its generation. */
  async remove(name: string): Promise<number> {
    this.#copies.onRemoved(name, Infinity);
    this.#forEach((document) => document.name === name && document.end());
    try {
      return await this.store.remove(name);
    } catch (error) {
      this.#copies.onRemoved(name, 0);
      throw error;
    }
  }

  /** Keeps the tab taking part until the returned function is called, once. */
  retain(): () => void {
    this.#userCount += 1;
    if (!this.store.isForgotten) this.#connect();
    return () => {
      this.#userCount -= 1;
      this.#changed();
    };
  }

  /** Resolves once the snapshot shows the request's effect, or `signal` has aborted. */
  async request(request: Request, signal: AbortSignal): Promise<void> {
    const release = this.retain();
    const link = this.#link;
    const sequence = link?.send(request) ?? 0;
    if (request.type === 'remove') this.#copies.onRemoved(request.name, sequence);
    await this.until(() => (link?.handled ?? 0) >= sequence, signal);
    release();
  }

  /** Resolves once the condition holds, `signal` has aborted, or the documents are forgotten. */
  async until(condition: () => boolean, signal: AbortSignal): Promise<void> {
    const wake = (): void => this.#changed();
    signal.addEventListener('abort', wake);
    while (!condition() && !signal.aborted && !this.store.isForgotten) {
      await this.#nextChange.promise;
    }
    signal.removeEventListener('abort', wake);
  }

  get isFull(): boolean {
    if (this.#documents.size < MAX_OPEN_DOCUMENTS) return false;
    const open = [...this.#documents.values()].filter(({ isClosed }) => !isClosed);
    return open.length >= MAX_OPEN_DOCUMENTS;
  }

  /** Whether an edit may exist only in open tabs. One that is on the disk is safe, even offline. */
  get hasUnsafeEdits(): boolean {
    const { storageError, notUploaded } = this.snapshot;
    const isDiskFailing =
      storageError !== undefined && storageError !== this.#progress.transferError;
    return isDiskFailing && notUploaded.length > 0;
  }

  get snapshot(): DocumentsSnapshot {
    if (this.#isStale) this.#refresh();
    return this.#snapshots.current;
  }

  #connect(): LeaderLink {
    if (this.#link) return this.#link;

    this.#hasReport = false;
    this.store.watch();
    this.#link = new LeaderLink(this.#resource, {
      onAttach: () => {
        // Clearing site data closes the database, and is always followed by a new attachment.
        this.store.watch();
        this.#copies.onAttach();
        this.#forEach((document) => document.isFinished || document.attach());
      },
      onNotice: (client, notice) => this.#onNotice(client, notice),
      onReport: (report) => this.#onReport(report),
      onAvailabilityChange: () => this.#changed(),
      ownLeader: () => {
        const term = ownLeaders.get(this.store);
        return term?.signal.aborted ? undefined : term?.api;
      },
    });
    return this.#link;
  }

  #disconnect(): void {
    this.#link?.close();
    this.#link = undefined;
  }

  #onNotice(client: Client, notice: DocumentNotice): void {
    const document = this.#documents.get(client);
    if (document && notice.type === 'removed') this.#copies.onRemoved(document.name, 0);
    document?.onNotice(notice);
  }

  #onCleared(): void {
    this.#copies.onCleared();
    this.#forEach((document) => document.onCleared());
  }

  #onReport(report: Report): void {
    const { progress } = report;
    this.#copies.onReport(report);
    if (progress) {
      this.#progress = progress;
      this.#notUploaded = new Set(progress.notUploaded);
      this.#connected = new Set(progress.connected);
    }
    this.#hasReport = true;
    this.#forEach((document) => document.onReport());
  }

  #onForgotten(): void {
    this.#progress = NO_PROGRESS;
    this.#disconnect();
    this.#forEach((document) => document.end());
  }

  #forEach(act: (document: TabDocument) => unknown): void {
    // An app's listener can open or close documents meanwhile.
    for (const document of [...this.#documents.values()]) act(document);
    this.#changed();
  }

  #changed(): void {
    this.#isStale = true;
    if (this.#isChangeDue) return;
    this.#isChangeDue = true;

    queueMicrotask(() => {
      this.#isChangeDue = false;
      if (this.#isIdle(this.snapshot)) this.#disconnect();
      this.#nextChange.resolve();
      this.#nextChange = withResolvers();
      this.#onChange();
    });
  }

  /** Retrying a refusal is no reason to stay, because the login may be the next user's by now. */
  #isIdle({ notUploaded, notDownloaded, statusOf }: DocumentsSnapshot): boolean {
    if (this.#userCount + this.#documents.size > 0 || this.#progress.isLoading) return false;
    const isRefused = (name: string): boolean => statusOf(name) === 'refused';
    return notUploaded.every(isRefused) && notDownloaded.every(isRefused);
  }

  #refresh(): void {
    const ahead: string[] = [];
    const open = new Map<string, OpenStatus>();
    let storageError: string | undefined;
    for (const document of this.#documents.values()) {
      const { name, isAttached, isClosed } = document;
      if (document.isFinished) {
        this.#documents.delete(document.client);
        continue;
      }

      const isConnected = isAttached && this.#connected.has(name) && this.#link?.hasLeader;
      const waiting = document.hasCopy === false ? 'not-downloaded' : 'connecting';
      // Of two documents with one name, the one that is still loading decides.
      if (!isClosed && (open.get(name) ?? 'synced') === 'synced') {
        open.set(name, isConnected ? 'synced' : waiting);
      }
      if (document.isAhead) ahead.push(name);
      storageError ??= document.storageError;
    }

    const started = this.#hasReport ? 'ready' : 'starting';
    const status = this.store.isForgotten ? 'forgotten' : started;
    const facts = { status, ahead, open: [...open], storageError } as const;
    this.#snapshots.update(this.#progress, this.#copies.has, facts);
    this.#isStale = false;
  }
}
