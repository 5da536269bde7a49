import { isNewerFormat } from '@doyen/core/internal';
import type { Journal } from '@doyen/core/store';
import * as v from 'valibot';
import { isCorruption, parseEntry, unreadableError } from '../stored-entry.ts';
import { generationOf, nextGeneration } from './generation.ts';
import { CLEARING_ENTRY, CopiesJournal, type Device, EXPIRY_MS, setAside } from './journal.ts';
import { awaitJournal, COPY_WAIT_MS, FORGET_MS } from './turns.ts';

/**
 * For each journal's key, a time that none of its expiring copies is older than, `NEVER` if it has
 * no such copy, or `CLEARED`. It also holds `GENERATION`.
 */
type Listing = Map<string, number>;
/** Sets the time of a key or, with `null`, removes the key. An entry is an array of changes. */
type Change = [key: string, since: number | null];

/**
 * Lists the journals of copies on a device, so that unused ones expire even if their room is never
 * opened again. A store cannot list its journals, so the index is one itself. It exists only while
 * others do, until `forgetAll()` gives it a generation to remember.
 */
export class CopiesIndex {
  readonly #device: Device;
  readonly #onDamage: (cause: unknown) => void;

  constructor(device: Device, onDamage: (cause: unknown) => void) {
    this.#device = device;
    this.#onDamage = onDamage;
  }

  /**
   * Lists a journal, or rejects if its generation has ended. Appends have one order, so either a
   * concurrent `forgetAll()` finds the key, or this finds the new generation.
   */
  async add(key: string): Promise<void> {
    const { clock, isPermanent } = this.#device;
    // A room without a store can share this index with an `indexedDbStore()`, and would sweep its
    // copies.
    const since = isPermanent ? NEVER : clock.wallNow();
    const listing = await this.#update((known) => (known.has(key) ? [] : [[key, since]]));
    if (generationIn(listing) !== generationOf(key)) {
      throw new Error('the copies have been deleted');
    }
  }

  /**
   * Records when a sweep next has to open a journal. It never opens one that has only used copies.
   */
  async reschedule(journal: CopiesJournal): Promise<void> {
    const { key, isPermanent, expiringCopies } = journal;
    const times = expiringCopies.map(({ savedAt }) => savedAt);
    const since = isPermanent ? NEVER : Math.min(this.#device.clock.wallNow(), ...times);
    await this.#update((listing) => {
      // A journal that has been forgotten meanwhile must not be listed again.
      const listed = listing.get(key) ?? CLEARED;
      return listed === CLEARED || listed === since ? [] : [[key, since]];
    });
  }

  /**
   * Starts a generation, and erases the journals of earlier ones that are listed or among
   * `knownKeys`.
   */
  forgetAll(knownKeys: readonly string[]): Promise<void> {
    return this.#forgetAll(knownKeys).catch(async (error: unknown) => {
      // A logout must work after a rollback too, and deletes a newer release's index with the rest.
      if (isNewerFormat(error)) await this.#limit(this.#use(INDEX_KEY, (index) => index.delete()));
      return this.#forgetAll(knownKeys);
    });
  }

  /** Erases journals whose generation has ended, in the background. */
  discard(keys: readonly string[]): void {
    // No page reads them anymore, and the next sweep tries again.
    this.#erase(keys).catch(() => undefined);
  }

  /** Deletes a journal, and then its listing. */
  async delete(key: string): Promise<void> {
    await this.#use(key, (journal) => journal.delete());
    await this.#unlist([key]);
  }

  /** Makes way for a new journal under the key of a damaged one. */
  async setAside(key: string): Promise<void> {
    await this.#use(key, setAside);
  }

  /** Deletes the expired copies of every state but one, whose page does that itself. */
  async sweep(ownKey: string): Promise<void> {
    const errors: unknown[] = [];
    const listing = await this.#update(() => []);
    const keys = [...listing.keys()].filter((key) => key !== ownKey && key !== GENERATION);

    const isForgotten = (key: string) => generationOf(key) < generationIn(listing);
    // This completes a forgetAll() whose page closed too early.
    if (keys.some(isForgotten)) this.discard(keys.filter(isForgotten));

    for (const key of keys) {
      const ageMs = this.#device.clock.wallNow() - (listing.get(key) as number);
      if (ageMs >= EXPIRY_MS && !isForgotten(key)) {
        await twice(() => this.#expire(key)).catch((error: unknown) => errors.push(error));
      }
    }
    if (errors.length > 0) throw errors[0];
  }

  async generation(): Promise<number> {
    return generationIn(await this.#update(() => []));
  }

  async #forgetAll(knownKeys: readonly string[]): Promise<void> {
    const { clock } = this.#device;
    let listing: Listing = new Map();
    const started = this.#limit(
      this.#update((current) => {
        listing = current;
        return [[GENERATION, nextGeneration(generationIn(current), clock.wallNow())]];
      }),
    );

    // Erase even if that fails. Full storage has room for the generation only in the second
    // attempt.
    await Promise.allSettled([awaitJournal(COPY_WAIT_MS, started, clock)]);
    const generation = listing.get(GENERATION) ?? Infinity;
    const keys = [...new Set([...knownKeys, ...listing.keys()])].filter(
      (key) => key !== GENERATION && generationOf(key) < generation,
    );
    await this.#erase(keys, (key) => listing.get(key) === CLEARED);

    await started;
    // A page that had just removed the last key may have deleted the index, and the generation with
    // it.
    if ((await this.#limit(this.generation())) < generation) {
      throw new Error('another page deleted the index');
    }
  }

  /**
   * A frozen tab blocks the deletion of a database that it has open, but not a write that clears
   * it. Each update rewrites the whole index, so an update per journal would take quadratic time.
   */
  async #erase(keys: readonly string[], isCleared = (_key: string) => false): Promise<void> {
    if (keys.length === 0) return;

    const deleted: string[] = [];
    const remove = async (key: string) => {
      await this.#use(key, (journal) => journal.delete());
      deleted.push(key);
    };
    await this.#forEach(keys, async (key) => {
      if (!isCleared(key)) await this.#use(key, clear).catch(() => remove(key));
    });

    const cleared = keys.filter((key) => !deleted.includes(key));
    // Opening one would wait behind its blocked deletion, so the next forgetAll() must know not to.
    const marking = this.#update(() => cleared.map((key) => [key, CLEARED]));

    // From here on, every journal is empty. Whatever fails stays listed, and the next sweep tries
    // again.
    const { clock } = this.#device;
    await Promise.allSettled([awaitJournal(COPY_WAIT_MS, marking, clock)]);
    await this.#forEach(cleared, (key) =>
      Promise.allSettled([awaitJournal(BLOCKED_MS, remove(key), clock)]),
    );
    await Promise.allSettled([awaitJournal(BLOCKED_MS, this.#unlist(deleted), clock)]);
  }

  /**
   * Runs a few tasks at a time. If all started together, each would take as long as all, and time
   * out. A failure ends its worker, or storage that hangs would cost a timeout for every batch.
   */
  async #forEach(keys: readonly string[], task: (key: string) => Promise<unknown>): Promise<void> {
    const queue = [...keys];
    const workers = Array.from({ length: MAX_CONCURRENT_ERASURES }, async () => {
      for (let key = queue.pop(); key; key = queue.pop()) await this.#limit(task(key));
    });
    await Promise.allSettled(workers);
    await Promise.all(workers);
  }

  #limit<T>(operation: Promise<T>): Promise<T> {
    return awaitJournal(FORGET_MS, operation, this.#device.clock);
  }

  async #unlist(keys: readonly string[]): Promise<void> {
    await this.#update((listing) =>
      keys.filter((key) => listing.has(key)).map((key) => [key, null]),
    );
  }

  async #expire(key: string): Promise<void> {
    // What is damaged or newer may have work. It stays, and is reported when its room is opened.
    const isKept = (error: unknown) => isCorruption(error) || isNewerFormat(error);
    const journal = new CopiesJournal(this.#device, key, (error) => {
      if (!isKept(error)) this.#onDamage(error);
    });
    try {
      await journal.read();
      // Parsing takes a while, during which the room may have been opened again.
      await journal.read();
      if (journal.isExpired) {
        await this.delete(key);
        return;
      }

      await journal.tidy();
      await this.reschedule(journal);
    } catch (error) {
      if (!isKept(error)) throw error;
    } finally {
      journal.close();
    }
  }

  #update(decide: (listing: Listing) => Change[]): Promise<Listing> {
    return twice(() =>
      this.#use(INDEX_KEY, async (journal) => {
        try {
          return await update(journal, decide);
        } catch (error) {
          if (!isCorruption(error)) throw error;
          // Each room is listed again when it is next saved.
          this.#onDamage(error);
          await journal.delete();
          throw error;
        }
      }),
    );
  }

  async #use<T>(key: string, work: (journal: Journal) => Promise<T>): Promise<T> {
    const journal = this.#device.open(key);
    return work(journal).finally(() => journal.close());
  }
}

async function clear(journal: Journal): Promise<void> {
  // Appending would create a journal that is already gone.
  if ((await journal.read()).length === 0) return;
  await journal.append(CLEARING_ENTRY);
  await journal.compact(CLEARING_ENTRY);
}

/**
 * Applies changes, and any that other pages have made meanwhile, to the listing that `decide` was
 * given.
 */
async function update(journal: Journal, decide: (listing: Listing) => Change[]): Promise<Listing> {
  const listing = replay(new Map(), await journal.read());
  const changes = decide(listing);
  if (changes.length === 0) return listing;
  const text = JSON.stringify(changes);
  // The last key is removed without an append, which could fail for lack of space.
  if (replay(listing, [text]).size > 0) replay(listing, await journal.append(text));
  // Compacting each time keeps removed keys off the disk.
  await (listing.size > 0 ? journal.compact(JSON.stringify([...listing])) : journal.delete());
  return listing;
}

function replay(listing: Listing, texts: readonly string[]): Listing {
  try {
    for (const [key, since] of texts.flatMap((text) => parseEntry(entrySchema, text) as Change[])) {
      if (since === null) listing.delete(key);
      // Of two concurrent calls of forgetAll(), the earlier one can be the last to append.
      else listing.set(key, key === GENERATION ? Math.max(since, generationIn(listing)) : since);
    }
    return listing;
  } catch (cause) {
    throw unreadableError('The list of saved copies is damaged.', cause);
  }
}

const generationIn = (listing: Listing): number => listing.get(GENERATION) ?? 0;

/** The first attempt fails if another page deletes the journal meanwhile, which is no fault. */
const twice = <T>(attempt: () => Promise<T>): Promise<T> => attempt().catch(attempt);

const entrySchema = v.array(v.strictTuple([v.string(), v.nullable(v.number())]));
const INDEX_KEY = 'copies';
const GENERATION = 'generation';
const CLEARED = -1;
const NEVER = Number.MAX_SAFE_INTEGER;
const BLOCKED_MS = 1000;
const MAX_CONCURRENT_ERASURES = 16;
