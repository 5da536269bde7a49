import { MAX_CONNECTED_DOCUMENTS, MAX_TURNS } from '../limits.ts';
import type { Progress } from '../protocol.ts';
import { damaged, failedTo } from '../storage-errors.ts';
import { ANY_GENERATION, type DocumentStore } from '../store.ts';
import { Backlog } from './backlog.ts';
import type { Providers } from './providers.ts';
import { Session, type SessionHost } from './session.ts';

interface SchedulerOptions {
  readonly store: DocumentStore;
  readonly providers: Providers;
  after(ms: number, act: () => void): void;
  onChange(): void;
}

/**
 * Decides which documents the leader holds in memory, and which are connected. An open document
 * has a seat, and stays connected. Any other one connects only for a turn, when it has work to do.
 */
export class Scheduler {
  readonly #options: SchedulerOptions;
  readonly #sessions = new Map<string, Session>();
  readonly #backlog: Backlog;
  readonly #host: SessionHost;
  /** When each turn gives way to a waiting document, unless the server has answered by then. */
  readonly #turns = new Map<string, number>();
  #seated = new Set<string>();
  /** The storage errors, by document. */
  readonly #errors = new Map<string, string>();
  #surveyError: string | undefined;
  #surveying = Promise.resolve();
  #isReviewDue = false;
  #isClosed = false;

  constructor(options: SchedulerOptions) {
    const { store, providers, after } = options;
    const onChange = (): void => this.#changed();
    this.#options = options;
    this.#backlog = new Backlog((ms) => after(ms, onChange));
    this.#host = { store, providers, backlog: this.#backlog, after, onChange };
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
  survey(): Promise<void> {
    this.#surveying = this.#surveying.then(async () => {
      try {
        await this.#survey();
        this.#surveyError = undefined;
      } catch (error) {
        this.#surveyError = failedTo('read', error);
      }
      this.#changed();
    });
    return this.#surveying;
  }

  /** Retries failed writes, closes an unused socket, and finds the edits of tabs that are gone. */
  sweep(): Promise<void> {
    for (const { ledger } of this.#sessions.values()) ledger.save({ isRetry: true });
    if (!this.#hasConnections) this.#disconnect();
    return this.survey();
  }

  save(): void {
    for (const { ledger } of this.#sessions.values()) ledger.save();
  }

  /** Shortens the backoff of one document, or of all. */
  hurry(name?: string): void {
    this.#backlog.hurry(name);
  }

  reconnect({ force }: { readonly force: boolean }): void {
    if (force || ![...this.#sessions.values()].some(({ hasSocket }) => hasSocket))
      this.#disconnect();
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
    this.#options.providers.stop();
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
    return {
      notUploaded: [...backlog.uploads].sort(),
      notDownloaded: [...backlog.downloads.keys()],
      notStored: [...this.#sessions].flatMap(([name, { ledger }]) =>
        ledger.isSecuring ? name : [],
      ),
      refused: backlog.refused.filter((name) => this.#isCurrent(name)),
      connected: [...this.#seated].filter((name) => this.#sessions.get(name)?.isSynced),
      storageError: documentError ?? this.#surveyError,
    };
  }

  async #survey(): Promise<void> {
    const { edits, outdated, generations } = await this.#options.store.survey();
    for (const { name, isLoaded, generation } of this.#sessions.values()) {
      const latest = generations.get(name) ?? 0;
      if (isLoaded && generation < latest) this.#discard(name, latest);
    }

    this.#backlog.setDownloads(outdated);
    const reloads: Promise<void>[] = [];
    for (const [name, keys] of edits) {
      const session = this.#sessions.get(name);
      if (session) reloads.push(session.ledger.expect(keys));
      else this.#backlog.uploads.add(name);
    }
    await Promise.all(reloads);
  }

  #disconnect(): void {
    for (const session of this.#sessions.values()) session.disconnect();
    this.#options.providers.stop();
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
    const open = loaded.filter(({ isOpen }) => isOpen);
    open.sort((one, other) => other.openedAt - one.openedAt);
    const names = open.map(({ name }) => name);
    this.#seated = new Set(names.slice(0, MAX_CONNECTED_DOCUMENTS));

    let wasRefused = false;
    for (const session of loaded) {
      wasRefused = session.review() === 'refused' || wasRefused;
      this.#reviewTurn(session);
    }
    // A socket keeps the cookie that it was opened with, so the next attempt needs a new one.
    if (wasRefused && !this.#hasConnections) this.#options.providers.stop();

    this.#startTurns(names.slice(MAX_CONNECTED_DOCUMENTS));
    for (const session of loaded) this.#place(session);
  }

  #reviewTurn({ name, hasWork, isLive }: Session): void {
    if (this.#seated.has(name) || !hasWork || this.#backlog.isResting(name)) {
      if (this.#turns.delete(name) && !hasWork) this.#backlog.onTurnFinished();
    } else if (isLive && !this.#turns.has(name)) {
      // The document has just been closed, and its last edits are on their way.
      this.#startTurn(name);
    }
  }

  #startTurns(unseated: readonly string[]): void {
    const { uploads } = this.#backlog;
    for (const name of this.#backlog.due(unseated)) {
      const session = this.#sessions.get(name);
      const isServed = this.#turns.has(name) || this.#seated.has(name);
      if (isServed || (session && !session.hasWork)) continue;

      const turns = [...this.#turns.keys()];
      if (uploads.has(name)) {
        // Offline, downloads would hold every turn, and go first when the server is back.
        const idle = turns.filter((each) => !uploads.has(each) && !this.#isLive(each));
        for (const each of idle) this.#turns.delete(each);
      } else if (turns.some((each) => uploads.has(each) && !this.#isOverdue(each))) {
        return;
      }

      if (this.#turns.size >= MAX_TURNS && !this.#endStalledTurn()) return;
      this.#startTurn(name);
    }
  }

  #startTurn(name: string): void {
    this.#turns.set(name, performance.now() + this.#backlog.turnMs);
    this.#sessionOf(name);
  }

  /** Returns whether there was an overdue turn that the server has not answered. */
  #endStalledTurn(): boolean {
    const turns = [...this.#turns.keys()];
    const stalled = turns.find((name) => this.#isOverdue(name) && !this.#isLive(name));
    if (stalled === undefined) return false;
    this.#backlog.onStalled(stalled);
    return this.#turns.delete(stalled);
  }

  #isCurrent(name: string): boolean {
    return this.#backlog.has(name) || this.#sessions.has(name);
  }

  #isOverdue(name: string): boolean {
    return performance.now() > (this.#turns.get(name) ?? 0);
  }

  #isLive(name: string): boolean {
    return this.#sessions.get(name)?.isLive ?? false;
  }

  #place(session: Session): void {
    const { name, ledger } = session;
    if (session.storageError) this.#errors.set(name, session.storageError);
    else this.#errors.delete(name);

    if (this.#seated.has(name) || this.#turns.has(name)) {
      if (!this.#backlog.isResting(name)) session.connect();
      return;
    }

    session.disconnect();
    if (session.isOpen || session.isHeld) return;
    ledger.secureEdits();
    ledger.save();
    if (!ledger.canRelease) return;

    // Without a backoff, a document that cannot be read or stored would get its next turn at once.
    if (ledger.hasFailed && this.#backlog.has(name)) this.#backlog.onFailure(name, 'error');
    this.#sessions.delete(name);
    session.close();
    this.#changed();
  }

  get #hasConnections(): boolean {
    return [...this.#sessions.values()].some(({ hasProvider }) => hasProvider);
  }
}
