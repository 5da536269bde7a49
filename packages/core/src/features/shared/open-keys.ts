import { DoyenError } from '../../base/error.ts';
import { type Definition, labelOf } from './definition.ts';

/** One key's resource. */
export interface Key {
  /** Whether nothing uses it, so that it is open only until its `idleTimeoutMs` has passed. */
  isIdle(): boolean;
  close(): void;
  /** A key that was refused may open now. */
  onAdmit(): void;
}

/**
 * Limits how many keys of one name a page has open (H11b). Each is a cluster with its own locks,
 * channels and election, and several hundred of them take most of a minute to open.
 */
export class OpenKeys {
  /** The idle ones are in the order in which they became idle. */
  readonly #open = new Set<Key>();
  /** Those that were refused and are still in use, oldest first. */
  readonly #waiting = new Set<Key>();

  /** Returns whether the key may open. Otherwise it waits for its `onAdmit()`. */
  request(key: Key): boolean {
    if (this.#open.size === MAX_OPEN_KEYS) [...this.#open].find((each) => each.isIdle())?.close();
    if (this.#open.size === MAX_OPEN_KEYS) {
      this.#waiting.add(key);
      return false;
    }

    this.#waiting.delete(key);
    this.#open.add(key);
    return true;
  }

  onIdle(key: Key): void {
    if (this.#open.delete(key)) this.#open.add(key);

    // This is deferred, or a component that remounts would lose its key to one that is waiting.
    queueMicrotask(() => {
      for (const next of this.#waiting) {
        if (!this.request(next)) return;
        next.onAdmit();
      }
    });
  }

  onClose(key: Key): void {
    this.#open.delete(key);
    this.#waiting.delete(key);
  }
}

export function tooManyKeys(definition: Definition): DoyenError {
  const message = `${labelOf(definition)}: this page already uses ${MAX_OPEN_KEYS} of its keys, which is the limit. Use one key for each user, and topics for the things that they follow: onTopic() in a shared() factory, and listen(listener, { topic }).`;
  return new DoyenError('busy', message);
}

const MAX_OPEN_KEYS = 200;
