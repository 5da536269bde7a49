import type { DoyenNode } from '@doyen/core';
import { Alarm, abortable, DoyenError, UnloadPrompt, watchPage } from '@doyen/core/internal';
import * as Y from 'yjs';
import { covers, type Edits, editsOf, without } from '../base/edits.ts';
import { hasReached } from '../base/update.ts';
import type { DoyenProvider } from '../provider/provider.ts';
import { hasEnded, type SaveListener } from '../provider/room-session.ts';
import { Attempts } from './attempts.ts';
import { Backlog, type Visit } from './backlog.ts';
import { type Endpoint, isRefusal, type PostOptions, post, type Reply } from './endpoint.ts';
import { nextRequestAt } from './schedule.ts';
import { ClosedSource, OpenSource, type Source } from './source.ts';
import { UnsavedEdits } from './unsaved-edits.ts';

/**
 * Keeps a document saved: it follows the edits and the members' receipts, and sends a request when
 * one is due. It outlives its `Autosave` until the server has stored or refused the last edits.
 */
export class Saver implements SaveListener {
  readonly unsaved = new UnsavedEdits();
  readonly attempts = new Attempts(
    (options) => this.#save(options),
    () => this.onChange(),
  );
  /** Whether the document has included the server's copy. */
  isLoaded = false;
  /** Set until it is closed. Each of these would then keep the parsed document in memory. */
  #open: { readonly provider: DoyenProvider; readonly notify: () => void } | undefined;
  /** Its place in a backlog once it is closed. Without a `node`, that is the page's backlog. */
  #waiting: { readonly visit: Visit; readonly node: DoyenNode | undefined } | undefined;
  #source: Source;
  readonly #room: string;
  readonly #endpoint: Endpoint;
  readonly #jitter = Math.random();
  /** Aborts once it is closed and has nothing more to try. */
  readonly #end = new AbortController();
  readonly #prompt = new UnloadPrompt(() => this.unsaved.hasWork);
  /** Set while the endpoint keeps refusing the closed document. */
  #giveUpAt: number | undefined;
  /** Whether anything has been deleted since the last attempt began. */
  #hasDeleted = false;
  #next: { readonly at: number; readonly alarm: Alarm } | undefined;

  /** @param notify - Called whenever the public state may have changed. */
  constructor(provider: DoyenProvider, endpoint: Endpoint, notify: () => void) {
    this.#open = { provider, notify };
    this.#source = new OpenSource(provider.doc);
    this.#room = provider.room;
    this.#endpoint = endpoint;

    const { doc, session } = provider;
    this.unsaved.add(Y.snapshot(doc), { isOwn: true, isNew: doc.store.clients.has(doc.clientID) });
    // An edit is recorded before any observer can call `flush()` or `destroy()`.
    doc.on('beforeObserverCalls', this.#record);
    doc.on('afterTransaction', this.onChange);
    session.saveListeners.add(this);

    const { signal } = this.#end;
    const online = () => this.error && void this.attempts.start();
    watchPage({ visibility: this.#saveIfHidden, online }, signal);
    // A tab that is closed in the background gets no `visibilitychange`.
    globalThis.window?.addEventListener?.('pagehide', this.#saveIfHidden, { signal });
    this.#prompt.isArmed = true;

    this.#schedule();
  }

  /** Saves the edits that are unsaved now. @throws {@link DoyenError} if that attempt fails. */
  async flush(signal?: AbortSignal): Promise<void> {
    const { unsaved, attempts } = this;
    const wanted = unsaved.all;

    // A request that is under way may lack the latest edits, so a second one may have to follow.
    const earlier = attempts.current?.outcome.catch(() => undefined);
    if (earlier && !unsaved.isSaved(wanted)) await abortable(earlier, signal);
    if (unsaved.isSaved(wanted)) return;

    const outcome = attempts.start().catch((error: unknown) => {
      // Another member may have saved them meanwhile.
      if (!unsaved.isSaved(wanted)) throw error;
    });
    await abortable(outcome, signal);
  }

  /** Stops following the document, and starts to save the rest. */
  close(): void {
    if (!this.#open) return;
    const { provider, notify } = this.#open;
    const { doc, node, session } = provider;
    this.#open = undefined;
    doc.off('beforeObserverCalls', this.#record);
    doc.off('afterTransaction', this.onChange);
    session.saveListeners.delete(this);

    // The application may now empty or reuse its document. Copying a large one takes a while, so
    // that is skipped if no request can follow.
    const isNeeded = this.unsaved.hasAny || this.attempts.current;
    this.#source = new ClosedSource(isNeeded ? doc : new Y.Doc(), this.unsaved.receipt);

    if (this.unsaved.hasAny) {
      void this.attempts.start();
      this.#wait(this.#describeVisit(node.cluster), node);
    }
    this.onChange();
    notify();
  }

  /** Whether it has stopped following the document. */
  get isClosed(): boolean {
    return !this.#open;
  }

  /** A failure matters only while there is something to load or to save. */
  get error(): DoyenError | undefined {
    const isIdle = (this.isLoaded || this.isClosed) && !this.unsaved.hasAny;
    return isIdle ? undefined : this.attempts.error;
  }

  onReceipt(news: Edits): void {
    const { unsaved } = this;
    const oldestBefore = unsaved.since;
    unsaved.extendReceipt(news);
    if (this.#open) this.isLoaded ||= hasReached(this.#open.provider.doc, news.sv);

    // Otherwise a page that cannot reach the server itself would show an error at each keystroke.
    const hasSavedOldest = oldestBefore === undefined || unsaved.since !== oldestBefore;
    if (this.isLoaded && hasSavedOldest) this.attempts.excuse();
    this.onChange();
  }

  readonly onChange = (): void => {
    if (this.isClosed) {
      if (!this.unsaved.hasAny) this.#stop();
      else if (!this.attempts.current) this.#giveUpIfRefused();
    }

    this.#schedule();
    this.#open?.notify();
  };

  /** Edits from a local copy count as the page's own, although their transaction is not `local`. */
  readonly #record = (transaction: Y.Transaction): void => {
    this.#hasDeleted ||= transaction.deleteSet.clients.size > 0;
    const isOwn = transaction.origin !== this.#open?.provider;
    this.unsaved.add(editsOf(transaction), { isOwn, isNew: transaction.local });
  };

  /** This may be the page's last task, so it cannot wait for a request that is under way. */
  readonly #saveIfHidden = (): void => {
    if (!document.hidden || !this.unsaved.hasAny) return;
    const shown = this.#source.edits;
    // If this fails and the page lives on, the next attempt reports that.
    this.#exchange(this.unsaved.receipt ?? Y.emptySnapshot, shown).catch(() => undefined);
  };

  async #save(options: PostOptions): Promise<void> {
    const shown = this.#source.edits;
    this.#hasDeleted = false;

    // Without a receipt, assume that the server has everything, so that the request only loads. A
    // page that sent its whole copy could never open a document that exceeds the endpoint's limit.
    let receipt = await this.#exchange(this.unsaved.receipt ?? shown, shown, options);
    if (!covers(receipt, shown)) receipt = await this.#exchange(receipt, shown, options);

    if (!covers(receipt, shown)) {
      const message = 'autosave(): the endpoint has replied, but has not kept the edits.';
      throw new DoyenError('save-failed', message);
    }
  }

  /**
   * Sends what `known` lacks, applies the reply, and passes the receipt on to the members.
   *
   * @param shown - The document's edits before the request.
   */
  async #exchange(known: Edits, shown: Edits, options: PostOptions = {}): Promise<Edits> {
    const reply = await post(this.#endpoint, this.#source.request(known), options);
    const { receipt } = reply;

    // Members have loaded the older deletions themselves, which can be 100 kB. One that has missed
    // some finds that the receipt does not cover its edits, and sends a request of its own.
    const previous = this.unsaved.receipt;
    const news = previous ? without(receipt, previous) : Y.emptySnapshot;
    this.#open?.provider.session.sendReceipt(Y.createSnapshot(news.ds, receipt.sv));

    // The receipt comes first, so that the reply's edits are not taken for unsaved ones.
    this.unsaved.replaceReceipt(receipt, shown);
    if (this.#open) this.#apply(this.#open.provider.doc, reply);
    this.onChange();
    return receipt;
  }

  #apply(doc: Y.Doc, { update, receipt }: Reply): void {
    let failure: { readonly cause: unknown } | undefined;
    try {
      // Without an origin, Undo would remove the loaded text.
      Y.applyUpdate(doc, update, this);
    } catch (cause) {
      failure = { cause };
    }

    if (!hasReached(doc, receipt.sv)) {
      throw new DoyenError('save-failed', 'autosave(): the reply cannot be applied.', failure);
    }
    this.isLoaded = true;
  }

  #schedule(): void {
    const isWaiting = !this.attempts.current && !this.#end.signal.aborted;
    const at = isWaiting ? Math.min(this.#nextRequestAt, this.#giveUpAt ?? Infinity) : undefined;
    if (at === this.#next?.at) return;

    this.#next?.alarm.cancel();
    this.#next = undefined;
    if (at === undefined) return;
    const delayMs = Math.max(0, at - performance.now());
    this.#next = { at, alarm: new Alarm(() => this.#onDue(), delayMs) };
  }

  #onDue(): void {
    if (this.#waiting?.node && hasEnded(this.#waiting.node)) this.#wait(this.#waiting.visit);
    void this.attempts.start({ isRetry: this.attempts.failureCount > 0 });
  }

  get #nextRequestAt(): number {
    const { node, session } = this.#open?.provider ?? {};
    return nextRequestAt({
      isInCharge: !node || session?.isAlone || node.leadership.current?.id === node.id,
      jitter: this.#jitter,
      last: this.attempts.last,
      failureCount: this.attempts.failureCount,
      isStillTooLarge: this.attempts.last?.error?.code === 'too-large' && !this.#hasDeleted,
      closedCount: this.#backlog?.size ?? 0,
      unsavedSince: this.unsaved.since,
      receiptAt: this.unsaved.receiptAt,
    });
  }

  #describeVisit(cluster: string): Visit {
    return {
      address: JSON.stringify([this.#endpoint.url, cluster, this.#room]),
      edits: this.#source.edits,
      isReadOnly: () => !this.unsaved.hasWork,
      stop: () => this.#stop(),
    };
  }

  /** Moves to a node's backlog, or to the page's. */
  #wait(visit: Visit, node?: DoyenNode): void {
    this.#backlog?.delete(visit);
    this.#waiting = { visit, node };
    this.#backlog?.add(visit);
  }

  get #backlog(): Backlog | undefined {
    return this.#waiting && Backlog.of(this.#waiting.node);
  }

  /** A refusal can be temporary, as with an expired token, or a proxy's 404 during a deploy. */
  #giveUpIfRefused(): void {
    const { error, endedAt = 0 } = this.attempts.last ?? {};
    if (!error || !isRefusal(error)) {
      this.#giveUpAt = undefined;
      return;
    }

    // The application's `fetch` keeps its login. Without one, a retry could carry the cookie of the
    // next user.
    const isLoggedOut = error.code === 'access-denied' && !this.#endpoint.fetch;
    this.#giveUpAt ??= endedAt + REFUSAL_MS;
    if (isLoggedOut || error.code === 'too-large' || endedAt >= this.#giveUpAt) {
      this.#giveUp(error.message);
    }
  }

  #giveUp(reason: string): void {
    if (this.#end.signal.aborted) return;
    console.warn('%s', `[doyen] The closed document "${this.#room}" was not saved: ${reason}`);
    this.#stop();
  }

  #stop(): void {
    this.#end.abort();
    this.#prompt.isArmed = false;
    if (this.#waiting) this.#backlog?.delete(this.#waiting.visit);
    this.#schedule();
  }
}

/** How long a closed document is retried while the endpoint refuses it. */
const REFUSAL_MS = 30_000;
