import { SYSTEM_CLOCK, setDeadline, UnloadPrompt } from '@doyen/core/internal';
import type { Target } from './connection.ts';
import type { LoginWatch } from './login.ts';
import type { Frame } from './messages.ts';
import { AUTH, type Head, isAnswer, STEP_1, SYNC, UPDATE } from './protocols/protocol.ts';
import { resend } from './resend.ts';
import { warn } from './warnings.ts';

/**
 * The edits to one document that the leader has not confirmed. While their provider lives, a
 * handshake makes up for any that a move has lost. Once it is destroyed, only this has them (Y44).
 */
export class LastEdits {
  readonly #target: Target;
  readonly #logins: LoginWatch;
  readonly #confirm: (onConfirmed: () => void) => void;
  /** Each edit, and whether the page's logins still permit sending it again. */
  readonly #edits = new Map<Frame, () => boolean>();
  readonly #prompt = new UnloadPrompt(() => this.#isInDoubt);
  /** The provider's latest login and sync request, with which another socket opens the document. */
  #login: Frame | undefined;
  #request: Frame | undefined;
  /**
   * Only in the state `synced` does a confirmation prove anything. Before that, the leader may drop
   * frames, and the server may lack the edits that later ones depend on.
   */
  #state: 'syncing' | 'synced' | 'refused' = 'syncing';
  /** From then on, this hears of no move, and must not ask about another connection. */
  #hasLeft = false;
  /** When the leader was asked for the confirmation that is outstanding. */
  #askedAt = Infinity;
  /** Set from an edit until its confirmation, so that typing causes one request at a time. */
  #timer: ReturnType<typeof setTimeout> | undefined;

  /** @param confirm - Calls back if the leader has passed on every frame that was sent so far. */
  constructor(target: Target, logins: LoginWatch, confirm: (onConfirmed: () => void) => void) {
    this.#target = target;
    this.#logins = logins;
    this.#confirm = confirm;
  }

  onSent(frame: Frame, head: Head): void {
    const step = head.type === SYNC && head.body[0];
    if (head.type === AUTH) this.#login = frame;
    if (step === STEP_1) this.#request = frame;
    if (isAnswer(head)) this.#state = 'synced';

    // An answer to a sync request is not kept. It lists every deletion, so even a reader has one.
    if (step === UPDATE && this.#state !== 'refused' && this.#edits.size < MAX_UNCONFIRMED_EDITS) {
      this.#edits.set(frame, this.#logins.permit());
    }
    this.#watch();
  }

  onDelivered(head: Head): void {
    this.#logins.onAnswer();
    if (isAnswer(head)) this.#state = 'synced';

    // Sending refused edits again could only succeed with the cookie of the next user.
    if (this.#target.protocol.isRefusal?.(head)) {
      this.#state = 'refused';
      this.discard();
    }
    this.#watch();
  }

  /** The socket has lost its connection, so no outstanding confirmation will arrive. */
  onMove(): void {
    if (this.#state === 'synced') this.#state = 'syncing';
    this.#stopAsking();
  }

  /**
   * The provider has closed the document. Sends its edits again, unless the leader confirms them.
   * Waiting for the next leader instead could send them with the next user's cookie.
   */
  leave(): void {
    this.#hasLeft = true;
    const leftAt = Date.now();
    const rescue = async (): Promise<void> => {
      try {
        // Without a request, the provider had not opened the document, and no socket would save.
        if (this.#edits.size === 0 || !this.#request) return;
        if (Date.now() > leftAt + MAX_RESEND_DELAY_MS) throw new Error('the page was paused');

        const permits = [...this.#edits.values()];
        const isOutdated = () => !permits.every((isPermitted) => isPermitted());
        await resend(this.#target, this.#login, [...this.#edits.keys(), this.#request], isOutdated);
      } catch (error) {
        warn(`A closed document's last edits may be lost: ${(error as Error).message}.`);
      } finally {
        this.discard();
      }
    };

    if (this.#edits.size === 0 || this.#isInDoubt) {
      void rescue();
      return;
    }
    this.#ask();
    setDeadline(rescue, CONFIRM_MS, SYSTEM_CLOCK);
  }

  discard(): void {
    this.#edits.clear();
    this.#stopAsking();
    this.#watch();
  }

  get #isInDoubt(): boolean {
    return this.#state !== 'synced' || Date.now() > this.#askedAt + CONFIRM_MS;
  }

  /** While there are edits, asks for their confirmation, and guards them against an unload. */
  #watch(): void {
    this.#prompt.isArmed = this.#edits.size > 0;
    if (this.#edits.size === 0 || this.#state !== 'synced' || this.#hasLeft) return;
    this.#timer ??= setTimeout(() => this.#ask(), ASK_AFTER_MS);
  }

  #ask(): void {
    const asked = [...this.#edits.keys()];
    clearTimeout(this.#timer);
    this.#askedAt = Date.now();
    this.#confirm(() => {
      for (const edit of asked) this.#edits.delete(edit);
      this.#stopAsking();
      this.#watch();
    });
  }

  #stopAsking(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#askedAt = Infinity;
  }

  /** An unloading page cannot open a socket, so only its user can save the edits, by staying. */
}

/** One confirmation then covers a whole burst of edits. */
const ASK_AFTER_MS = 100;
/** A leader that takes longer may be hung. Resending needlessly costs only a connection. */
const CONFIRM_MS = 500;
/** After a longer pause, as in the back/forward cache, somebody else may have logged in. */
const MAX_RESEND_DELAY_MS = 4 * CONFIRM_MS;
const MAX_UNCONFIRMED_EDITS = 100_000;
