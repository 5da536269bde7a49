import { formatValue } from '../../base.ts';
import type { Environment } from '../environment.ts';
import { packCalls } from '../log.ts';
import type { Chunk, LoggedCall } from '../snapshot.ts';
import { filterChunks, MAX_BACKLOG_BYTES, truncate } from './backlog.ts';

/**
 * The pending calls that this page keeps in its copy, where they follow the backlog. The page never
 * replays them itself. One that inherits the copy does, like any other call in a backlog (R38).
 */
export class WaitingCalls {
  readonly #env: Environment;
  /** Ordered by id. Includes the calls in `#removed`. */
  #chunks: readonly Chunk[] = [];
  readonly #removed = new Set<number>();
  #isStale = false;
  #isOverflowing = false;
  #updatedAt = -Infinity;

  constructor(env: Environment) {
    this.#env = env;
  }

  /** Starts the next interval, even if there are no `calls`. */
  add(calls: readonly LoggedCall[]): void {
    this.#updatedAt = this.#env.now();
    this.#chunks = [...this.#chunks, ...packCalls(calls)];
    this.#isStale ||= calls.length > 0;
  }

  remove(id: number): void {
    this.#removed.add(id);
    this.#isStale = true;
  }

  /** Returns what to save as the copy's backlog. */
  appendTo(backlog: readonly Chunk[]): readonly Chunk[] {
    const removed = this.#removed;
    if (removed.size > 0) this.#chunks = filterChunks(this.#chunks, ({ id }) => !removed.has(id));
    removed.clear();
    this.#isStale = false;

    const all = [...backlog, ...this.#chunks];
    const kept = this.#chunks.length > 0 ? truncate(all) : backlog;

    const wasOverflowing = this.#isOverflowing;
    this.#isOverflowing = kept.at(-1) !== all.at(-1);
    if (this.#isOverflowing && !wasOverflowing) {
      const message = `The calls to ${formatValue(this.#env.name)} that are waiting for a host exceed ${MAX_BACKLOG_BYTES} bytes, so the latest ones would not survive a reload. Await some of them before you make more.`;
      this.#env.fault('storage-failed', message);
    }

    return kept;
  }

  /** Whether calls have been added or removed since `appendTo()`. */
  get isStale(): boolean {
    return this.#isStale;
  }

  /** When to update the copy, given the time of the oldest call that it lacks, or `Infinity`. */
  dueAt(madeAt: number): number {
    return Math.max(this.#updatedAt, this.#isStale ? -Infinity : madeAt) + SAVE_INTERVAL_MS;
  }
}

/** Most calls have settled by then, and cost no second write. */
const SAVE_INTERVAL_MS = 300;
