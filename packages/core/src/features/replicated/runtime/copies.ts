import { DoyenError } from '../../../base/error.ts';
import type { Journal } from '../../../base/journal.ts';
import { pause, withResolvers } from '../../../base/promise.ts';
import { hasEnded } from '../../../node/engine.ts';
import type { FeatureHost } from '../../../node/feature.ts';
import type { DevicesTopology } from '../../../node/topology.ts';
import { EvictionError } from '../../../store/eviction-error.ts';
import { indexedDbJournal } from '../../../store/indexed-db-journal.ts';
import { compareHistories } from '../protocol/modes/forks.ts';
import type { Saved } from '../protocol/snapshot.ts';
import { shortHash } from '../value/hash.ts';
import { CopiesIndex } from './copies-index.ts';
import { CopiesJournal, type Copy, type Device, isCorruption } from './copies-journal.ts';

/**
 * The saved copies of one state on one device. Each page has its own, because tabs can be on different
 * forks. A copy is not a vote, so the room carries on in memory when storage fails.
 */
export interface Copies {
  /** Reads the other pages' copies. Never rejects, and gives up waiting after 3 s. */
  load(): Promise<void>;
  /** Returns the eligible copies that `load()` has found, each version once. Cheap. */
  take(isEligible: (page: string, saved: Saved) => boolean): Saved[];
  /**
   * Saves this page's copy, which replaces the copies taken so far unless they are stronger. Saves
   * during a write share the next one. Never rejects, and waits up to 3 s unless storage is failing.
   */
  save(saved: Saved): Promise<void>;
  /** Saves the last copy again if the wall clock has been set since, which would mislead the next page. */
  correctSkew(skewMs: number): void;
  /** Lets queued writes finish. */
  close(): void;
  /** Closes, and deletes every page's copy. @throws DoyenError `storage-failed` */
  forget(): Promise<void>;
}

export interface CopiesListener {
  /** Called once per outage, and whenever damaged copies are discarded. */
  onFailure(code: 'storage-failed' | 'storage-corrupt', cause: unknown): void;
  /** Copies have been read after `load()` gave up waiting, or without it. */
  onLoaded(): void;
}

/** Returns `null` if the node has nowhere to save. */
export function openCopies(node: FeatureHost, name: string, listener: CopiesListener): Copies | null {
  const { topology, host } = node.engine;
  if (topology.kind !== 'devices') return null;
  const open = topology.journal ?? ('indexedDB' in globalThis ? openInBrowser : null);
  if (!open) return null;
  const device = { open, wallNow: () => host.wallNow() };
  return new DeviceCopies({ node, topology, name, device, listener });
}

/** A copy is not a vote, so it need not wait for a flush. It still survives a killed browser. */
const openInBrowser = (key: string): Journal => indexedDbJournal(key, { durability: 'relaxed' });

interface Setup {
  readonly node: FeatureHost;
  readonly topology: DevicesTopology;
  readonly name: string;
  readonly device: Device;
  readonly listener: CopiesListener;
}

/** The requests that one turn at the journal serves. */
interface Work {
  readonly needsLoad?: true;
  readonly needsUpkeep?: true;
  readonly write?: { readonly saved: Saved; readonly replaces: readonly Copy[] };
}

/** What the callers of one turn wait for. */
interface Wait {
  readonly promise: Promise<void>;
  end(): void;
}

class DeviceCopies implements Copies {
  readonly #setup: Setup;
  readonly #index: CopiesIndex;
  /** The scope that `#journal` and `#offers` belong to. */
  #scope: string | null = null;
  /** Set once a copy has been taken or saved. The state then belongs to that scope permanently. */
  #isBound = false;
  #journal: CopiesJournal | null = null;
  /** Copies that have been loaded but not taken. */
  #offers: Copy[] = [];
  /** The latest version taken from each page, while that page has a copy. */
  readonly #taken = new Map<string, Copy>();
  #lastWrite: Work['write'];
  #sequence = 0;
  #work: Work | null = null;
  #wait: Wait | null = null;
  #running: Promise<void> | null = null;
  /** When the copies of unknown pages may next be offered. */
  #strangersAt = -Infinity;
  #retryCount = 0;
  #cancelRetry: (() => void) | null = null;
  #cancelUpkeep: (() => void) | null = null;
  #needsSweep = true;
  #isFailing = false;
  #isClosed = false;

  constructor(setup: Setup) {
    this.#setup = setup;
    this.#index = new CopiesIndex(setup.device, this.#onDamage);
  }

  load(): Promise<void> {
    return this.#request({ needsLoad: true });
  }

  take(isEligible: (page: string, saved: Saved) => boolean): Saved[] {
    if (!this.#checkScope() || this.#offers.length === 0) return [];
    if (!this.#isBound && !this.#isScopeSettled) return [];
    const copies = this.#offers.filter(({ page, saved }) => isEligible(page, saved));
    this.#offers = this.#offers.filter((copy) => !copies.includes(copy));
    for (const copy of copies) this.#taken.set(copy.page, copy);
    this.#isBound ||= copies.length > 0;
    return copies.map(({ saved }) => saved);
  }

  save(saved: Saved): Promise<void> {
    if (this.#checkScope()) this.#isBound = true;
    // Decided now, because `saved` lacks the calls of a copy that is taken before the write starts.
    const replaces = [...this.#taken.values()].filter(
      (copy) => compareHistories(copy.saved.snapshot, saved.snapshot) <= 0,
    );
    this.#lastWrite = { saved, replaces };
    if (!this.#isClosed) this.#cancelUpkeep ??= this.#scheduleUpkeep(FIRST_UPKEEP_MS);
    return this.#request({ write: this.#lastWrite });
  }

  correctSkew(skewMs: number): void {
    const last = this.#lastWrite;
    if (!last || Math.abs(skewMs - last.saved.skewMs) <= MAX_SKEW_ERROR_MS) return;
    this.#lastWrite = { ...last, saved: { ...last.saved, skewMs } };
    void this.#request({ write: this.#lastWrite });
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#offers = [];
    this.#cancelUpkeep?.();
    this.#cancelRetry?.();
    // A write that has failed gets one more attempt.
    this.#running ??= this.#run();
  }

  async forget(): Promise<void> {
    this.#work = null;
    this.close();
    try {
      await this.#limit(this.#delete(), FORGET_SECONDS);
    } catch (cause) {
      const message = `forget(): could not delete the saved copies. Close this site's other tabs, and try again. ${String(cause)}`;
      throw new DoyenError('storage-failed', message, { cause });
    }
  }

  async #delete(): Promise<void> {
    const { node, topology } = this.#setup;
    const { host } = node.engine;
    const deadline = host.now() + WAIT_SECONDS * 1000;
    const isUnsure = () => !this.#isScopeSettled && !hasEnded(node.engine.state);
    while (!this.#isBound && isUnsure() && host.now() < deadline) await pause(host, SCOPE_CHECK_MS);
    await this.#running;
    const scope = (this.#isBound ? this.#scope : null) ?? topology.scope();
    await this.#index.delete(this.#keyOf(scope));
  }

  // Scope

  /**
   * A wrapper can start a private transport late, so a room that looks public may not be. Its copies are
   * held back until the node has finished discovery, found a peer or become the leader.
   * A state can do nothing before that anyway.
   */
  get #isScopeSettled(): boolean {
    const { node, topology } = this.#setup;
    if (topology.scope() !== '' || !topology.isDiscovering()) return true;
    return node.engine.members.length > 1 || node.engine.leader !== null;
  }

  /** Follows a change of the node's secrets. Returns whether the scope is known. */
  #checkScope(): boolean {
    const scope = this.#setup.topology.scope();
    if (scope === this.#scope || this.#isClosed) return this.#scope !== null;
    if (this.#isBound) {
      this.#fail(new Error('a transport declared a secret after the state was first used'));
      this.#work = null;
      this.close();
      return false;
    }
    const wasKnown = this.#scope !== null;
    this.#scope = scope;
    this.#offers = [];
    this.#closeJournal();
    if (wasKnown) void this.load().then(() => this.#isClosed || this.#setup.listener.onLoaded());
    return true;
  }

  /** Hashed, so that a listing of the storage names neither the room nor its scope. */
  #keyOf(scope: string): string {
    const { node, name } = this.#setup;
    return `copies\n${shortHash(JSON.stringify([node.cluster, name, scope]))}`;
  }

  // Scheduling

  #request(work: Work): Promise<void> {
    if (this.#isClosed) return Promise.resolve();
    this.#work = { ...this.#work, ...work };
    if (!this.#cancelRetry) this.#running ??= this.#run();
    if (this.#isFailing) return Promise.resolve();
    this.#wait ??= this.#startWait();
    return this.#wait.promise;
  }

  #startWait(): Wait {
    const { promise, resolve } = withResolvers<void>();
    const cancel = this.#afterSeconds(WAIT_SECONDS, () => {
      this.#fail(timeoutAfter(WAIT_SECONDS));
      if (this.#wait?.promise === promise) this.#wait = null;
      resolve();
    });
    const end = () => {
      cancel();
      resolve();
    };
    return { promise, end };
  }

  async #run(): Promise<void> {
    // Lets the caller assign `#running` and `#wait` first.
    await Promise.resolve();
    let isOk = true;
    while (isOk && this.#work) isOk = this.#checkScope() && (await this.#takeTurn());
    this.#running = null;
    if (this.#isClosed) {
      this.#closeJournal();
      this.#wait?.end();
    } else if (this.#work) this.#scheduleRetry();
  }

  async #takeTurn(): Promise<boolean> {
    const [work, wait] = [this.#work ?? {}, this.#wait];
    this.#work = this.#wait = null;
    const { host } = this.#setup.node.engine;
    const startedAt = host.now();
    try {
      await this.#limit(this.#serveOrReopen(work, wait), ABANDON_SECONDS);
      // Storage that works but is always slow would otherwise delay every other call.
      if (host.now() - startedAt < WAIT_SECONDS * 1000) this.#isFailing = false;
      this.#retryCount = 0;
      this.#sweepIfDue();
      return true;
    } catch (error) {
      this.#closeJournal();
      this.#fail(error);
      if (!this.#isClosed) this.#work = { ...work, ...(this.#work as Work | null) };
      return false;
    } finally {
      wait?.end();
    }
  }

  #scheduleRetry(): void {
    const delayMs = Math.min(1000 * 2 ** this.#retryCount++, MAX_RETRY_MS);
    this.#cancelRetry = this.#setup.node.engine.host.timer(() => {
      this.#cancelRetry = null;
      this.#running ??= this.#run();
    }, delayMs);
  }

  /**
   * Saves again, so that the copy of an idle page does not expire. The first upkeep comes early, because
   * a page that had found a journal empty may have deleted it just after this one's first write.
   */
  #scheduleUpkeep(delayMs: number): () => void {
    return this.#setup.node.engine.host.timer(() => {
      this.#cancelUpkeep = this.#scheduleUpkeep(UPKEEP_MS);
      this.#needsSweep ||= delayMs === UPKEEP_MS;
      if (this.#lastWrite) void this.#request({ needsUpkeep: true, write: this.#lastWrite });
    }, delayMs);
  }

  #limit(promise: Promise<void>, seconds: number): Promise<void> {
    return new Promise((resolve, reject) => {
      const cancel = this.#afterSeconds(seconds, () => reject(timeoutAfter(seconds)));
      promise.finally(cancel).then(resolve, reject);
    });
  }

  /** Counts ticks, so that storage is not blamed for time during which this page was frozen. */
  #afterSeconds(seconds: number, callback: () => void): () => void {
    const { host } = this.#setup.node.engine;
    let remaining = seconds;
    const tick = () => {
      remaining -= 1;
      if (remaining > 0) cancel = host.timer(tick, 1000);
      else callback();
    };
    let cancel = host.timer(tick, 1000);
    return () => cancel();
  }

  // Storage

  /** A handle also fails when another tab calls `forget()`, which is no fault if a new one works. */
  async #serveOrReopen(work: Work, wait: Wait | null): Promise<void> {
    if (this.#scope === null) return;
    const journal = this.#openJournal(this.#scope);
    try {
      await this.#serve(journal, work, wait);
    } catch (error) {
      // This turn was abandoned, or its scope has changed.
      if (journal !== this.#journal) return;
      this.#closeJournal();
      if (Object(error).cause instanceof EvictionError || error instanceof EvictionError)
        this.#fail(error);
      if (isCorruption(error)) {
        this.#onDamage(error);
        await this.#index.delete(journal.key);
      }
      await this.#serve(this.#openJournal(this.#scope), work, wait);
    }
  }

  async #serve(journal: CopiesJournal, work: Work, wait: Wait | null): Promise<void> {
    const { node, listener } = this.#setup;
    const { needsLoad, needsUpkeep, write } = work;
    if (needsLoad || !journal.isRead) await journal.read();
    if (needsLoad) {
      this.#offerCopies(journal);
      if (!this.#isClosed && (this.#isFailing || !wait)) listener.onLoaded();
    }
    if (write) {
      this.#isBound = true;
      // A copy that the index does not list would never expire.
      if (needsUpkeep || !journal.copies.has(node.instance)) await this.#index.add(journal.key);
      await journal.write({ ...write, page: node.instance, nextSequence: this.#nextSequence });
      this.#offerStrangers(journal);
    }
    wait?.end();
    for (const page of this.#taken.keys()) if (!journal.copies.has(page)) this.#taken.delete(page);
    await journal.tidy(node.instance);
  }

  #offerCopies(journal: CopiesJournal): void {
    this.#offers = journal
      .usableCopies(this.#setup.node.instance)
      .filter((copy) => !this.#isTaken(copy));
  }

  /** A tab can come and go while this one is frozen. Only the entries before a write reveal that. */
  #offerStrangers(journal: CopiesJournal): void {
    const { node, listener } = this.#setup;
    const now = node.engine.host.now();
    const isStranger = (copy: Copy) =>
      !node.engine.members.some(({ instance }) => instance === copy.page) &&
      !this.#isTaken(copy) &&
      !this.#offers.includes(copy);
    if (this.#isClosed || now < this.#strangersAt) return;
    if (![...journal.copies.values()].some(isStranger)) return;
    // Inheriting causes a write, so two running tabs that cannot reach each other would never stop.
    this.#strangersAt = now + STRANGERS_MS;
    this.#offerCopies(journal);
    listener.onLoaded();
  }

  #isTaken({ page, sequence }: Copy): boolean {
    return this.#taken.get(page)?.sequence === sequence;
  }

  /** Starts from the clock, so that a state that is forgotten and reopened does not repeat a number. */
  readonly #nextSequence = (): number => {
    this.#sequence = Math.max(this.#sequence + 1, Math.floor(this.#setup.node.engine.host.now()));
    return this.#sequence;
  };

  #sweepIfDue(): void {
    if (!this.#needsSweep || this.#isClosed || !this.#journal) return;
    this.#needsSweep = false;
    this.#index.sweep(this.#journal.key).catch((error: unknown) => {
      if (!this.#isFailing && !this.#isClosed)
        this.#setup.listener.onFailure('storage-failed', error);
    });
  }

  #openJournal(scope: string): CopiesJournal {
    this.#journal ??= new CopiesJournal(this.#setup.device, this.#keyOf(scope), this.#onDamage);
    return this.#journal;
  }

  #closeJournal(): void {
    this.#journal?.close();
    this.#journal = null;
  }

  #fail(cause: unknown): void {
    const wasFailing = this.#isFailing;
    this.#isFailing = true;
    this.#wait?.end();
    this.#wait = null;
    if (!wasFailing && !this.#isClosed) this.#setup.listener.onFailure('storage-failed', cause);
  }

  readonly #onDamage = (cause: unknown): void => {
    const code = isCorruption(cause) ? 'storage-corrupt' : 'storage-failed';
    if (!this.#isClosed) this.#setup.listener.onFailure(code, cause);
  };
}

const timeoutAfter = (seconds: number) => new Error(`storage did not answer within ${seconds} s`);

const WAIT_SECONDS = 3;
const FORGET_SECONDS = 10;
/** An operation that takes this long may never finish, so the next attempt uses a new handle. */
const ABANDON_SECONDS = 20;
const MAX_RETRY_MS = 4000;
const MAX_SKEW_ERROR_MS = 2000;
const SCOPE_CHECK_MS = 20;
const STRANGERS_MS = 1000;
const FIRST_UPKEEP_MS = 10_000;
const UPKEEP_MS = 24 * 60 * 60 * 1000;
