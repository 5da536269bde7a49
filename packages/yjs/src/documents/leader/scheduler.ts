import { formatValue } from '@doyen/core/internal';
import { MAX_CONNECTED_DOCUMENTS, MAX_SOCKETS, SWEEP_MS } from '../limits.ts';
import type { Progress } from '../protocol.ts';
import { ANY_GENERATION } from '../row-keys.ts';
import { damaged, failedTo, timedOut } from '../storage-errors.ts';
import type { DocumentStore } from '../store.ts';
import { Backlog } from './backlog.ts';
import { Catalog } from './catalog.ts';
import type { Providers } from './providers.ts';
import { Session, type SessionHost } from './session.ts';
import { Turns } from './turns.ts';
import { WriteGroup } from './write-group.ts';

interface SchedulerOptions {
  readonly store: DocumentStore;
  readonly providers: Providers;
  after(ms: number, act: () => void): void;
  onChange(): void;
}

/**
 * Decides which documents the leader holds in memory, and which are connected. An open document
 * has a seat, and stays connected. Any other one connects only for a turn, when it has work to do,
 * and so does an open one that has a large transfer to make.
 */
export class Scheduler {
  readonly catalog: Catalog;
  readonly #options: SchedulerOptions;
  readonly #sessions = new Map<string, Session>();
  readonly #backlog: Backlog;
  readonly #host: SessionHost;
  readonly #turns: Turns;
  #seated = new Set<string>();
  /** The storage errors, by document. */
  readonly #errors = new Map<string, string>();
  #surveyError: string | undefined;
  #surveying = Promise.resolve();
  /**
   * When a sweep next reads the list. Tabs announce their changes to it, so that only finds those
   * of another release, or of a tab that closed before it had met a leader.
   */
  #listDueAt = 0;
  #isReviewDue = false;
  #hasWarned = false;
  #isClosed = false;

  constructor(options: SchedulerOptions) {
    const { store, providers, after } = options;
    const onChange = (): void => this.#changed();
    this.#options = options;
    this.catalog = new Catalog(store, onChange);
    this.#backlog = new Backlog((ms) => after(ms, onChange));
    this.#turns = new Turns(this.#backlog, (name) => this.find(name));
    const onVanished = (name: string): void => this.#onVanished(name);
    this.#host = { store, providers, backlog: this.#backlog, onVanished, after, onChange };
  }

  /** Calls `use` with the loaded session, or with nothing if `generation` was removed. */
  async withSession(name: string, generation: number, use: (session?: Session) => void) {
    const known = generation === ANY_GENERATION ? 0 : generation;
    while (!this.#isClosed) {
      const session = this.#sessionOf(name, known);
      if (!session.isLoaded) {
        // A session that has just loaded looks unused, and must not be released in between.
        await session.holdUntilLoaded();
      } else if (session.generation < known) {
        this.#discard(name, known);
      } else {
        use(generation < session.generation ? undefined : session);
        this.#changed();
        return;
      }
    }
  }

  async remove(name: string, generation: number): Promise<void> {
    // Either of these may have read the disk before the removal, and would undo this.
    await this.#surveying;
    await this.#sessions.get(name)?.holdUntilLoaded();
    this.#discard(name, generation);
  }

  /** Looks on the disk for work. It never rejects. */
  survey({ hasList } = { hasList: true }): Promise<void> {
    this.#surveying = this.#surveying.then(async () => {
      try {
        await this.#survey({ hasList });
        this.#surveyError = undefined;
      } catch (error) {
        this.#surveyError = failedTo('read', error);
        this.#listDueAt = 0;
        this.catalog.onUnreadable();
      }
      this.#changed();
    });
    return this.#surveying;
  }

  /** Retries failed writes, closes unneeded sockets, and finds the edits of tabs that are gone. */
  sweep(): Promise<void> {
    for (const { ledger } of this.#sessions.values()) ledger.retry();
    if (!this.#isBlocked) {
      this.#disconnect((session) => session.isDisplaced && session.isSynced && !session.hasWork);
    }
    this.#options.providers.stopUnused();
    // A transfer's timeout must be postponed even if the disk never answers.
    this.#changed();
    return this.survey({ hasList: performance.now() >= this.#listDueAt });
  }

  /** Returns the writes that have begun, and when the first of those that wait is due. */
  save(): { writes: Promise<void>[]; waitMs: number } {
    const group = new WriteGroup(this.#options.store);
    const writes: Promise<void>[] = [];
    let waitMs = Infinity;
    for (const { ledger, isOpen } of this.#sessions.values()) {
      const ownWaitMs = isOpen ? ledger.waitMs : 0;
      // An open document's write must not wait for large downloads, nor fail with them.
      const write = ownWaitMs === 0 && ledger.save(isOpen ? undefined : group);
      if (write) writes.push(write);
      if (ownWaitMs > 0) waitMs = Math.min(waitMs, ownWaitMs);
    }
    return { writes, waitMs };
  }

  /** Shortens the backoff of one document, or of all. */
  hurry(name?: string): void {
    this.#backlog.hurry(name);
  }

  reconnect({ force }: { readonly force: boolean }): void {
    const { providers } = this.#options;
    this.#disconnect(({ hasSocket }) => force || !hasSocket);
    if (force) providers.retire();
    else providers.stopUnused();
    this.#backlog.forgive();
    this.#changed();
  }

  close({ canWrite }: { readonly canWrite: boolean }): void {
    this.#isClosed = true;
    for (const session of this.#sessions.values()) {
      if (!canWrite) session.ledger.discard();
      session.close();
    }
    this.#sessions.clear();
    this.#options.providers.stopUnused();
  }

  find(name: string): Session | undefined {
    return this.#sessions.get(name);
  }

  progress(): Progress {
    this.#review();
    const backlog = this.#backlog;
    // Damage stays worth reporting, but a failure does not once nothing is left to retry.
    for (const [name, error] of this.#errors) {
      if (!this.#isCurrent(name) && error !== damaged(name)) this.#errors.delete(name);
    }

    const [documentError] = this.#errors.values();
    const refusals = backlog.refusals.filter(([name]) => this.#isCurrent(name));
    const slow = backlog.transfers.timedOut.find((name) => this.#isCurrent(name));
    return {
      notUploaded: [...backlog.uploads].sort(),
      notDownloaded: [...backlog.downloads.keys()],
      notStored: [...this.#sessions].flatMap(([name, { ledger }]) =>
        ledger.isSecuring ? name : [],
      ),
      refused: refusals.map(([name]) => name),
      refusals: refusals.map(([, refusal]) => refusal),
      connected: [...this.#seated].filter((name) => this.#sessions.get(name)?.isSynced),
      storageError: documentError ?? this.#surveyError,
      transferError: slow === undefined ? undefined : timedOut(slow),
      isLoading: [...this.#sessions.values()].some(({ isLoading }) => isLoading),
    };
  }

  async #survey(scope: { readonly hasList: boolean }): Promise<void> {
    const survey = await this.#options.store.survey(scope);
    const { edits, generations, list } = survey;
    // Another release has removed a document, whose download would bring it back.
    if (!list && !this.catalog.knowsOf(generations)) return this.#survey({ hasList: true });
    this.catalog.onSurvey(survey);
    for (const { name, isLoaded, generation } of this.#sessions.values()) {
      const latest = generations.get(name) ?? 0;
      if (isLoaded && generation < latest) this.#discard(name, latest);
    }

    if (list) {
      this.#backlog.setDownloads(list.outdated);
      this.#listDueAt = performance.now() + (list.rowCount / ROWS_PER_SWEEP) * SWEEP_MS;
    }
    for (const { name, ledger } of this.#sessions.values()) {
      ledger.dropUploaded(edits.get(name) ?? [], { isRefused: this.#backlog.isRefused(name) });
    }
    const reloads: Promise<void>[] = [];
    for (const [name, keys] of edits) {
      const session = this.#sessions.get(name);
      if (session) reloads.push(session.ledger.expect(keys));
      else this.#backlog.uploads.add(name);
    }
    await Promise.all(reloads);
  }

  #disconnect(isAffected: (session: Session) => boolean): void {
    for (const session of this.#sessions.values()) if (isAffected(session)) session.disconnect();
  }

  /** An older Hocuspocus server looks no different, but gives each provider a new document. */
  #onVanished(name: string): void {
    if (this.#hasWarned) return;
    this.#hasWarned = true;
    console.warn(
      `[doyen] sharedDocuments(): the server has lost ${formatValue(name)}, so this device uploads it again. Unless you have restored a backup, check that the server stores documents, and that @hocuspocus/server is version 4.`,
    );
  }

  #sessionOf(name: string, generation = 0): Session {
    const session = this.#sessions.get(name) ?? new Session(name, generation, this.#host);
    this.#sessions.set(name, session);
    return session;
  }

  /** Drops whatever is left of the document's generations before this one. */
  #discard(name: string, generation: number): void {
    const session = this.#sessions.get(name);
    if (session && session.generation >= generation) return;

    session?.discard();
    this.catalog.remove(name, generation);
    if (session) this.#options.store.deleteVoidRows(name, generation);
    for (const each of [this.#sessions, this.#turns, this.#errors, this.#backlog]) {
      each.delete(name);
    }
    this.#changed();
  }

  /** Providers emit in the middle of their own changes, so the review waits for them to finish. */
  #changed(): void {
    if (this.#isReviewDue) return;
    this.#isReviewDue = true;
    queueMicrotask(() => {
      this.#isReviewDue = false;
      this.#review();
      this.#options.onChange();
    });
  }

  #review(): void {
    if (this.#isClosed) return;
    const loaded = [...this.#sessions.values()].filter(({ isLoaded }) => isLoaded);
    for (const session of loaded) {
      const isClosed = session.review()?.type === 'closed';
      if (session.ledger.isStored) this.catalog.add(session.name, session.generation);
      if (isClosed && !this.#backlog.isRefused(session.name)) this.#onFirstClose();
    }

    const open = loaded.filter(({ isOpen }) => isOpen);
    open.sort((one, other) => other.openedAt - one.openedAt);
    const names = open.map(({ name }) => name);
    const small = names.filter((name) => !this.#backlog.transfers.isLarge(name));
    const seated = new Set(small.slice(0, MAX_CONNECTED_DOCUMENTS));
    this.#seated = seated;

    for (const session of loaded) {
      this.#turns.review(session, { isSeated: seated.has(session.name) });
    }

    // A document that waits for the server's load has a socket, even after its turn.
    const waiting = loaded.filter(({ isLoading, isOpen }) => isLoading && !isOpen);
    const unseated = names.filter((name) => !seated.has(name));
    if (seated.size + waiting.length < MAX_SOCKETS) this.#turns.fill(seated, unseated);
    for (const name of this.#turns.names) this.#sessionOf(name);

    const isBlocked = this.#isBlocked;
    for (const session of loaded) this.#place(session, { isBlocked });
  }

  /**
   * A Hocuspocus server that shuts down closes each document that it has, and keeps its sockets.
   * It would never exit if a document logged in on one of them.
   */
  #onFirstClose(): void {
    this.#disconnect(({ isLive }) => !isLive);
    this.#options.providers.retire();
  }

  #isCurrent(name: string): boolean {
    return this.#backlog.has(name) || this.#sessions.has(name);
  }

  #place(session: Session, { isBlocked }: { readonly isBlocked: boolean }): void {
    const { name, ledger } = session;
    if (session.storageError) this.#errors.set(name, session.storageError);
    else this.#errors.delete(name);

    if (this.#seated.has(name) || this.#turns.has(name)) {
      // Nothing tells the size of a download beforehand.
      const isDownload = this.#turns.has(name) && this.#turns.kindOf(name) === 'download';
      const wantsOwnSocket = isBlocked || isDownload || this.#backlog.transfers.has(name);
      if (!this.#backlog.isResting(name)) session.connect({ wantsOwnSocket });
      return;
    }

    if (session.isLoading) return;
    session.disconnect();
    if (session.isOpen || session.isHeld) return;
    ledger.secureEdits();
    // Anything else waits for the tick, at which closed documents share their transactions.
    if (ledger.isSecuring) void ledger.save();
    if (!ledger.canRelease) return;

    // Without a backoff, a document that cannot be read or stored would get its next turn at once.
    if (ledger.hasFailed && this.#backlog.has(name)) {
      this.#backlog.onFailure(name, { type: 'error' });
    }
    this.#sessions.delete(name);
    session.close();
    this.#changed();
  }

  /** Whether a slow message is holding up the socket that documents share. */
  get #isBlocked(): boolean {
    return [...this.#sessions.values()].some(({ isBlocking }) => isBlocking);
  }
}

/** A longer list is read less often, or an idle tab's cost would grow with it. */
const ROWS_PER_SWEEP = 400;
