import { DoyenError } from '@doyen/core/internal';
import type { SharedContext, TopicContext } from '@doyen/core/shared';
import { reportThrown } from '../../base/guard-listeners.ts';
import { SWEEP_MS } from '../limits.ts';
import { ownLeaders } from '../own-leader.ts';
import type { Batch, Client, LeaderApi, Notice, Request } from '../protocol.ts';
import type { DocumentStore } from '../store.ts';
import type { DocumentsFactory } from '../types.ts';
import { Providers } from './providers.ts';
import { Scheduler } from './scheduler.ts';

type Context = SharedContext<undefined, Notice>;

/** A tab that is listening, which may be the leader's own. */
interface Follower {
  readonly emit: (notice: Notice) => void;
  /** The names of its open documents. */
  readonly documents: Map<Client, string>;
  /** Settles when its batches so far have been handled. */
  queue: Promise<void>;
  handled: number;
  /** Until its first survey, the lists may lack what it has stored. */
  hasSurveyed: boolean;
  /** The JSON of the last progress that it was sent. */
  progress: string;
  notUploaded: readonly string[];
  copies: readonly string[] | undefined;
  isReportDue: boolean;
}

/** Serves one user's tabs until `context.signal` aborts. */
export function lead(context: Context, store: DocumentStore, factory: DocumentsFactory): LeaderApi {
  const leader = new Leader(context, store, factory);
  const api: LeaderApi = { deliver: (batch) => leader.deliver(batch) };
  ownLeaders.set(store, { api, signal: context.signal });
  return api;
}

/** Passes the tabs' requests to their documents' sessions, and reports the progress. */
class Leader {
  readonly #followers = new Map<string, Follower>();
  readonly #context: Context;
  readonly #providers: Providers;
  readonly #scheduler: Scheduler;
  /** Aborts with the term, or when the database is deleted. */
  readonly #signal: AbortSignal;
  #isTickDue = false;

  constructor(context: Context, store: DocumentStore, factory: DocumentsFactory) {
    const controller = new AbortController();
    const { signal } = controller;
    this.#context = context;
    this.#signal = signal;
    this.#providers = new Providers(context.key, factory);
    this.#scheduler = new Scheduler({
      store,
      providers: this.#providers,
      after: (ms, act) => this.#after(ms, act),
      onChange: () => this.#scheduleTick(),
    });

    const stop = (options: { canWrite: boolean }): void => {
      controller.abort();
      this.#scheduler.close(options);
    };
    // What the sessions know of the disk is no longer true, and they must not refill it.
    const onCleared = (): void => {
      stop({ canWrite: false });
      context.fail(new DoyenError('storage-cleared', 'The browser has closed the database.'));
    };
    context.signal.addEventListener('abort', () => stop({ canWrite: true }));
    store.addEventListener('cleared', onCleared, { signal });
    store.addEventListener('forgotten', () => stop({ canWrite: false }), { signal });
    if (store.isForgotten) stop({ canWrite: false });

    // A provider's own backoff can be 30 s by now, and its socket can have died without closing.
    const reconnect = (): void => this.#scheduler.reconnect({ force: true });
    globalThis.addEventListener?.('online', reconnect, { signal });
    context.onTopic((topic) => this.#onFollower(topic));
    this.#after(SWEEP_MS, () => this.#sweep());
  }

  /** A batch from an unknown tab was meant for the last leader, and that tab is about to resync. */
  async deliver({ tab, requests, sequence }: Batch): Promise<void> {
    const follower = this.#followers.get(tab);
    if (!follower) return;

    // After a gap, a tab's first batch can arrive while its previous one is waiting for the disk.
    follower.queue = follower.queue.then(async () => {
      for (const request of requests) {
        // One request that fails must not hold up the tab's others.
        if (!this.#signal.aborted) await this.#handle(request, follower).catch(reportThrown);
      }
      follower.handled = sequence;

      if (requests.some((request) => needsReport(request, follower))) follower.isReportDue = true;
      // A tab waits for the report on anything that is not about an open document.
      if (requests.some((request) => !('client' in request))) this.#report();
      else if (follower.isReportDue) this.#scheduleTick();
    });
    await follower.queue;
  }

  #onFollower({ topic, emit, signal }: TopicContext<Notice>): void {
    const documents = new Map<Client, string>();
    const follower = {
      emit,
      documents,
      queue: Promise.resolve(),
      handled: 0,
      hasSurveyed: false,
      progress: '',
      notUploaded: [],
      copies: undefined,
      isReportDue: false,
    };
    this.#followers.set(topic, follower);
    // A page that has just loaded may have a new login.
    this.#scheduler.hurry();

    signal.addEventListener('abort', () => {
      this.#followers.delete(topic);
      void follower.queue.then(() => {
        if (this.#signal.aborted) return;
        for (const [client, name] of documents) this.#scheduler.find(name)?.leave(client);
        // Its last edit may have reached only the disk.
        return this.#scheduler.survey();
      });
    });
  }

  async #handle(request: Request, follower: Follower): Promise<void> {
    const scheduler = this.#scheduler;
    switch (request.type) {
      case 'open':
      case 'edit':
        return this.#handleForSession(request, follower);
      case 'close':
        follower.documents.delete(request.client);
        return scheduler.find(request.name)?.leave(request.client);
      case 'cursor':
        return scheduler.find(request.name)?.cursors.move(request.client, request.update);
      case 'remove':
        return scheduler.remove(request.name, request.generation);
      case 'survey':
        await scheduler.survey();
        follower.hasSurveyed = true;
        // A tab that has missed notices starts with this, and may have missed a report.
        follower.progress = '';
        follower.copies = undefined;
        return;
      case 'reconnect':
        return scheduler.reconnect(request);
    }
  }

  #handleForSession(request: Request & { type: 'open' | 'edit' }, follower: Follower) {
    const { name, client, generation } = request;
    return this.#scheduler.withSession(name, generation, (session) => {
      if (!session) {
        follower.emit({ type: 'removed', client });
      } else if (request.type === 'edit') {
        session.edit(request);
      } else {
        follower.documents.set(client, name);
        session.join(client, request.stateVector, (notice) => {
          // The tab counts this as not uploaded until it gets a report.
          const isEdit = 'isEdit' in notice && notice.isEdit;
          if (isEdit && !isListed(client, follower)) follower.isReportDue = true;
          follower.emit({ ...notice, client });
        });
        this.#scheduler.hurry(name);
      }
    });
  }

  /** Saves and reports at intervals, so that a burst of changes costs one of each. */
  #scheduleTick(ms = TICK_MS): void {
    if (this.#isTickDue) return;
    this.#isTickDue = true;
    this.#after(ms, () => {
      this.#isTickDue = false;
      const { writes, waitMs } = this.#scheduler.save();
      if (waitMs < Infinity) this.#scheduleTick(Math.min(Math.ceil(waitMs), TICK_MS));

      this.#report();
      // These may have waited for a pause in the typing, and another tick would add to that (Y78).
      if (writes.length > 0) void Promise.all(writes).then(() => this.#report());
    });
  }

  #report(): void {
    if (this.#signal.aborted) return;
    const progress = this.#scheduler.progress();
    const text = JSON.stringify(progress);
    const { names } = this.#scheduler.catalog;

    for (const follower of this.#followers.values()) {
      const { handled, hasSurveyed, isReportDue } = follower;
      const isNew = text !== follower.progress;
      const copies = names === follower.copies ? undefined : names;
      if (!hasSurveyed || !(isNew || isReportDue || copies)) continue;
      follower.emit({ type: 'report', handled, progress: isNew ? progress : undefined, copies });
      follower.copies = names;
      follower.progress = text;
      follower.notUploaded = progress.notUploaded;
      follower.isReportDue = false;
    }
  }

  #sweep(): void {
    // The factory may work in another tab. Until now, the tabs could at least see each other.
    const { failure } = this.#providers;
    if (failure) {
      this.#context.fail(failure.error);
      return;
    }

    void this.#scheduler.sweep().then(() => this.#after(SWEEP_MS, () => this.#sweep()));
  }

  #after(ms: number, act: () => void): void {
    // The sleep rejects when the term ends.
    this.#context.sleep(ms).then(
      () => this.#signal.aborted || act(),
      () => undefined,
    );
  }
}

function needsReport(request: Request, follower: Follower): boolean {
  return request.type === 'edit' ? !isListed(request.client, follower) : request.type !== 'cursor';
}

/** Whether the tab shows this open document as not uploaded. It gets a report when that ends. */
function isListed(client: Client, { documents, notUploaded }: Follower): boolean {
  const name = documents.get(client);
  return name !== undefined && notUploaded.includes(name);
}

const TICK_MS = 100;
