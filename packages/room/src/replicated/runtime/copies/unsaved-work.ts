import { DoyenError, formatValue, UnloadPrompt } from '@doyen/core/internal';
import type { Environment } from '../../protocol/environment.ts';
import type { Saved } from '../../protocol/snapshot.ts';
import { domainsOf } from '../../protocol/voters.ts';
import type { Copies } from './copies.ts';

/**
 * Asks before a page unloads with calls that exist only in its memory, because its copy cannot be
 * saved (R29b). Calls that another device or the server has do not count, or a full disk would
 * also interrupt people who have nothing to lose.
 */
export class UnsavedWork {
  /** Set while unloading would lose calls. */
  error: DoyenError | undefined;
  readonly #env: Pick<Environment, 'name' | 'device'>;
  readonly #copies: Pick<Copies, 'isSaved' | 'failure'>;
  readonly #openedAfter = logoutCount;
  readonly #prompt = new UnloadPrompt(() => logoutCount === this.#openedAfter);
  #last: Saved | undefined;
  /** Whether a call has succeeded since the room was last saved, or last on another device. */
  #hasLocalCalls = false;

  constructor(
    env: Pick<Environment, 'name' | 'device'>,
    copies: Pick<Copies, 'isSaved' | 'failure'>,
  ) {
    this.#env = env;
    this.#copies = copies;
  }

  /** Call this before the copy is passed to `Copies.save()`. */
  onCopy(copy: Saved): void {
    const { stake, voters } = copy.snapshot;
    const isShared = [...domainsOf(voters)].some((device) => device !== this.#env.device);
    const hasNewCalls = stake > (this.#last?.snapshot.stake ?? Infinity);
    const hasOldCalls = this.#hasLocalCalls && !this.#copies.isSaved;
    this.#hasLocalCalls = !isShared && (hasNewCalls || hasOldCalls);
    this.#last = copy;
  }

  /** Brings `error` and the prompt up to date. */
  review(): void {
    const { isSaved, failure } = this.#copies;
    const hasCalls = this.#hasLocalCalls || Boolean(this.#last?.backlog.length);
    if (isSaved || !failure || !hasCalls) {
      this.clear();
      return;
    }
    if (this.error) return;

    const message = `The latest changes to ${formatValue(this.#env.name)} cannot be saved on this device, and are lost if this page closes. Keep it open, and check that the disk is not full and that the site may store data.`;
    this.error = new DoyenError('storage-failed', message, failure);
    this.#prompt.isArmed = true;
  }

  clear(): void {
    this.#prompt.isArmed = false;
    this.error = undefined;
  }
}

/** The rooms that are open have been forgotten, so they must not hold up a logout's redirect. */
export function discardUnsavedWork(): void {
  logoutCount += 1;
}

let logoutCount = 0;
