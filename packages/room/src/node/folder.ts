import { randomUUID } from 'node:crypto';
import { mkdir, open, readFile, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { formatDuration } from '@doyen/core/internal';
import { fileStore } from '@doyen/core/store';
// Static, so that its signal handlers precede the application's. Otherwise, after a `once('SIGTERM')`
// listener has been removed, they would take themselves for the only ones and kill the process.
import lockfile from 'proper-lockfile';
import { type Claim, withDeadline, wrapStore } from '../server/claim.ts';
import type { RoomStorage } from './storage.ts';

/** Rooms in a folder, which one process at a time may use. Each room has a subfolder (D40). */
export class FolderStorage implements RoomStorage {
  readonly #folder: string;
  readonly #onError: (error: unknown) => void;
  /** What the `owner` file says while this process has the folder. */
  readonly #id = randomUUID();
  readonly #lossListeners = new Set<() => void>();
  /** Resolves to a function that unlocks the folder. */
  #lock: Promise<() => Promise<void>> | undefined;
  #loss: Error | undefined;
  #isClosed = false;

  constructor(folder: string, onError: (error: unknown) => void) {
    this.#folder = folder;
    this.#onError = onError;
  }

  async open(): Promise<void> {
    this.#lock ??= this.#acquire().catch((error) => {
      this.#lock = undefined;
      throw error;
    });
    await this.#lock;
  }

  async locate(): Promise<undefined> {
    await this.open();
  }

  async othersWith(): Promise<[]> {
    return [];
  }

  async claim(room: string, onLost: () => void): Promise<Claim> {
    const folder = path.join(this.#folder, room);
    const verify = () => withDeadline(() => this.#verify());
    await this.open();
    await verify();
    if (await mkdir(folder, { recursive: true })) await this.#sync();
    this.#lossListeners.add(onLost);
    // The lock library notices a loss only at its next update, and a process that wakes from a pause may write
    // before then. If the folder is still this one's after a write, the next owner will read that write.
    const store = wrapStore(fileStore(path.join(folder, 'room')), async (operation) => {
      await this.#verify();
      const result = await operation();
      await this.#verify();
      return result;
    });
    return {
      store,
      verify,
      erase: () => rm(folder, { recursive: true, force: true }).then(() => this.#sync()),
      release: async () => void this.#lossListeners.delete(onLost),
    };
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    // If locking failed, `open()` has already rejected with that error, and there is nothing to unlock.
    const unlock = await this.#lock?.catch(() => undefined);
    if (!this.#loss) await unlock?.();
  }

  async #acquire(): Promise<() => Promise<void>> {
    await mkdir(this.#folder, { recursive: true });
    const options = {
      lockfilePath: path.join(this.#folder, 'lock'),
      stale: STALE_MS,
      update: UPDATE_MS,
      onCompromised: (cause: Error) => this.#lose(cause),
    };
    for (const endsAt = performance.now() + LOCK_WAIT_MS; ; await sleep(RETRY_MS)) {
      try {
        const unlock = await lockfile.lock(this.#folder, options);
        await writeFile(this.#ownerFile, this.#id).catch(async (error) => {
          await unlock();
          throw error;
        });
        return unlock;
      } catch (cause) {
        if (Object(cause).code !== 'ELOCKED') throw cause;
        if (performance.now() < endsAt && !this.#isClosed) continue;
        const message = `createRoomServer(): another process has been using ${this.#folder} for ${formatDuration(LOCK_WAIT_MS)}. Stop it first, or pass a database to run several instances.`;
        throw new Error(message, { cause });
      }
    }
  }

  async #verify(): Promise<void> {
    if (!this.#loss && (await readFile(this.#ownerFile, 'utf8')) !== this.#id) this.#lose();
    if (this.#loss) throw this.#loss;
  }

  #lose(cause?: Error): void {
    if (this.#loss) return;
    const message = `createRoomServer(): this process has lost its lock on ${this.#folder}, and serves no rooms until it restarts. To run several instances, pass a database.`;
    this.#loss = new Error(message, { cause });
    this.#onError(this.#loss);
    for (const onLost of this.#lossListeners) onLost();
  }

  /** Makes the creation or removal of a room's subfolder durable. Windows cannot sync a directory. */
  async #sync(): Promise<void> {
    if (process.platform === 'win32') return;
    const handle = await open(this.#folder, 'r');
    await handle.sync().finally(() => handle.close());
  }

  get #ownerFile(): string {
    return path.join(this.#folder, 'owner');
  }
}

/** How long after a `kill -9` the next process can start. */
const STALE_MS = 4000;
const UPDATE_MS = 1000;
const LOCK_WAIT_MS = 15_000;
const RETRY_MS = 100;
