import * as v from 'valibot';
import type { Journal } from '../../../../base/journal.ts';
import { CopiesJournal, corruption, type Device, EXPIRY_MS, isCorruption } from './journal.ts';

/** For each journal's key, a time that none of its copies is older than. */
type Listing = Map<string, number>;
/** Sets the time of a key or, with `null`, removes the key. An entry is an array of changes. */
type Change = [key: string, since: number | null];

/**
 * Lists the journals of copies on a device, so that they expire even if their room is never opened
 * again. A store cannot list its journals, so the index is one itself. It exists only while others do.
 */
export class CopiesIndex {
  readonly #device: Device;
  readonly #onDamage: (cause: unknown) => void;

  constructor(device: Device, onDamage: (cause: unknown) => void) {
    this.#device = device;
    this.#onDamage = onDamage;
  }

  async add(key: string): Promise<void> {
    await this.#update((listing) => (listing.has(key) ? null : [key, this.#device.wallNow()]));
  }

  /** Deletes a journal, and then its listing. */
  async delete(key: string): Promise<void> {
    await this.#use(key, (journal) => journal.delete());
    await this.#update((listing) => (listing.has(key) ? [key, null] : null));
  }

  /** Deletes the expired copies of every state but one, whose page does that itself. */
  async sweep(ownKey: string): Promise<void> {
    const errors: unknown[] = [];
    for (const [key, since] of await this.#update(() => null)) {
      if (key === ownKey || this.#device.wallNow() - since < EXPIRY_MS) continue;
      await twice(() => this.#expire(key)).catch((error: unknown) => errors.push(error));
    }
    if (errors.length > 0) throw errors[0];
  }

  async #expire(key: string): Promise<void> {
    const journal = new CopiesJournal(this.#device, key, this.#onDamage);
    try {
      await journal.read();
      // Parsing takes a while, during which the room may have been opened again.
      await journal.read();
      if (journal.isExpired) return await this.delete(key);
      await journal.tidy();
      const times = [...journal.copies.values()].map(({ savedAt }) => savedAt);
      await this.#update(() => [key, Math.min(this.#device.wallNow(), ...times)]);
    } catch (error) {
      if (!isCorruption(error)) throw error;
      this.#onDamage(error);
      await this.delete(key);
    } finally {
      journal.close();
    }
  }

  #update(decide: (listing: Listing) => Change | null): Promise<Listing> {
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

async function update(
  journal: Journal,
  decide: (listing: Listing) => Change | null,
): Promise<Listing> {
  const listing = replay(new Map(), await journal.read());
  const change = decide(listing);
  if (!change) return listing;
  const text = JSON.stringify([change]);
  // The last key is removed without an append, which could fail for lack of space.
  if (replay(listing, [text]).size > 0) replay(listing, await journal.append(text));
  // Compacting each time keeps removed keys off the disk.
  await (listing.size > 0 ? journal.compact(JSON.stringify([...listing])) : journal.delete());
  return listing;
}

function replay(listing: Listing, texts: readonly string[]): Listing {
  try {
    for (const [key, since] of texts.flatMap((text) => v.parse(entrySchema, JSON.parse(text)))) {
      if (since === null) listing.delete(key);
      else listing.set(key, since);
    }
    return listing;
  } catch (cause) {
    throw corruption('The list of saved copies is damaged.', cause);
  }
}

/** The first attempt fails if another page deletes the journal meanwhile, which is no fault. */
const twice = <T>(attempt: () => Promise<T>): Promise<T> => attempt().catch(attempt);

const entrySchema = v.array(v.tuple([v.string(), v.nullable(v.number())]));
const INDEX_KEY = 'copies';
