import { isPlausibleEpoch } from '../base/epoch.ts';
import type { FaultCode } from '../base/fault.ts';
import type { TermEndReason } from '../base/reasons.ts';
import type { Browser } from './browser.ts';

/** The tab that asks for the lock. */
export interface LeaderLockListener {
  /** Name of the lock that this tab holds as long as it lives, and by which it knows its own locks. */
  readonly ownLock: string;
  /** Whether this tab may lead now. */
  readonly isEligible: boolean;
  /** Whether this tab has asked another one to take the lock away. */
  readonly isHandingOver: boolean;
  /** Nothing has run here for so long that this tab knows nothing of the others. */
  onStall(): void;
  onTermStart(epoch: number): void;
  onTermEnd(epoch: number, reason: TermEndReason): void;
  fault(code: FaultCode, message: string, cause?: unknown): void;
}

/**
 * The leadership of the tabs of one browser: the tab that holds the lock `leader` leads.
 *
 * A second lock, `next`, belongs to the tab that is next in line. That tab counts the epoch up in
 * advance, so that a takeover costs no more than the lock itself. Only the holder of `next` counts
 * and takes `leader`, so epochs rise in the order in which tabs lead. Checked by a model: ADR 8.
 */
export class LeaderLock {
  /** Epoch of this tab's term; 0 while it does not lead. */
  epoch = 0;
  /** The highest epoch that this tab has heard of. */
  highestEpoch = 0;
  readonly #browser: Browser;
  readonly #root: string;
  readonly #tab: LeaderLockListener;
  /** This tab aborts it to withdraw its requests and to give back its locks, until it asks again. */
  #attempt = new AbortController();
  #ranAt: number;
  /** This tab led and stood still: the browser has not answered yet whether another tab leads now. */
  #isInDoubt = false;
  /** When this tab last ran again after it had stood still. */
  #resumedAt = -Infinity;
  #hasFailed = false;
  /** After a pause this long, another tab may have taken the lock. */
  readonly #stallMs: number;

  constructor(browser: Browser, root: string, tab: LeaderLockListener, hangTimeoutMs: number) {
    // Followers count from the last heartbeat, which precedes the pause, so this leaves a margin.
    this.#stallMs = Math.min(STALL_MS, (2 / 3) * hangTimeoutMs);
    this.#browser = browser;
    this.#root = root;
    this.#tab = tab;
    this.#ranAt = browser.now();
    this.#attempt.abort();
  }

  /**
   * Until then other tabs leave the lock to this one, as it has just run. 0 when this tab does not lead,
   * or has stood still for so long that another one may have taken the lock.
   */
  get safeUntil(): number {
    const until = this.#ranAt + this.#stallMs;
    const isSafe = this.epoch > 0 && !this.#isInDoubt && until > this.#browser.now();
    return isSafe ? until : 0;
  }

  /** Goes to the end of the line, unless this tab is in it. */
  queue(): void {
    if (!this.#isRequesting) this.#request(() => false);
  }

  /**
   * Takes both locks away from the tab that holds them, since it hangs or hands over. A slow disk may keep
   * this tab waiting after the first lock, so it asks `isDue` again before it takes the second one. If that
   * gives `false`, this tab waits as the next in line.
   */
  steal(isDue: () => boolean): void {
    if (this.epoch === 0) this.#request(isDue);
  }

  /** Gives both locks back, or the place in the line, within this very task. */
  release(reason: TermEndReason): void {
    const { epoch } = this;
    this.epoch = 0;
    if (epoch > 0) this.#tab.onTermEnd(epoch, reason);
    this.#attempt.abort();
  }

  /**
   * Another tab, a fence or the application names an epoch. If this tab leads below it, it gives the
   * lock back, so that the next leader is above it. An epoch that no cluster can have reached is a
   * fault, and changes nothing (E11).
   */
  observeEpoch(epoch: number, reason: TermEndReason = 'higher-epoch'): void {
    if (epoch !== 0 && !isPlausibleEpoch(epoch, this.#browser.wallNow()))
      return this.#tab.fault(
        'epoch-out-of-reach',
        `Ignored epoch ${epoch}: no cluster can have reached it.`,
      );
    this.highestEpoch = Math.max(this.highestEpoch, epoch);
    if (this.epoch > 0 && this.epoch < epoch) this.#lost(reason);
  }

  /**
   * To be called first in every callback of the browser. Another tab may have taken the locks of one that
   * stood still. So after a standstill this tab gives up its place in the line or, if it led, asks the
   * browser whether it still leads. Gives whether it has stood still.
   */
  detectStall(): boolean {
    const now = this.#browser.now();
    const isLate = now - this.#ranAt >= this.#stallMs;
    this.#ranAt = now;
    if (isLate) {
      this.#resumedAt = now;
      this.#tab.onStall();
    }
    if (isLate && this.epoch > 0) {
      this.#isInDoubt = true;
      void this.confirm();
    } else if (isLate && this.#isRequesting) this.#lost('stalled');
    return isLate;
  }

  /** Asks the browser whether this tab holds the lock of the leader. If not, its term is over. */
  async confirm(): Promise<boolean> {
    const epoch = this.epoch;
    if (epoch === 0) return false;
    const { held = [] } = await this.#browser.locks.query().catch((): LockManagerSnapshot => ({}));
    // This tab stood still while it waited, so the answer may be old.
    if (this.detectStall()) return this.confirm();
    if (this.epoch !== epoch) return false;
    const holder = (name: string) => held.find((lock) => lock.name === name)?.clientId;
    const isHeld = holder(`${this.#root}leader`) === (holder(this.#tab.ownLock) ?? null);
    if (isHeld) this.#isInDoubt = false;
    else this.#lost('stalled');
    return isHeld;
  }

  get #isRequesting(): boolean {
    return !this.#attempt.signal.aborted;
  }

  #request(shouldSteal: () => boolean): void {
    if (!this.#tab.isEligible) return;
    this.#attempt.abort();
    this.#attempt = new AbortController();
    const attempt = this.#attempt.signal;
    // A request that steals takes no signal: the browser grants it at once.
    const lockOptions = () => (shouldSteal() ? { steal: true } : { signal: attempt });
    this.#browser.locks
      .request(`${this.#root}next`, lockOptions(), () => this.#next(attempt, lockOptions))
      .catch((error: Error) => {
        // A leader has given `next` back already, so only a tab that waits can lose it.
        if (!attempt.aborted && this.epoch === 0) this.#retry(error);
      });
  }

  /** This tab is next in line. */
  async #next(attempt: AbortSignal, lockOptions: () => LockOptions): Promise<void> {
    while (this.#isCurrent(attempt)) {
      const epoch = await this.#reserveEpoch();
      // This tab may have asked anew meanwhile, and may lead by now.
      if (epoch === null) return attempt.aborted ? undefined : this.#pause();
      if (this.#isCurrent(attempt) && (await this.#lead(epoch, attempt, lockOptions))) return;
    }
  }

  /** Waits for the lock of the leader. False when a higher epoch has come up meanwhile. */
  #lead(epoch: number, attempt: AbortSignal, lockOptions: () => LockOptions): Promise<boolean> {
    return new Promise((resolve) => {
      attempt.addEventListener('abort', () => resolve(false));
      const granted = async (): Promise<void> => {
        // WebKit tells of the loss of `next` only after this callback has begun.
        await null;
        if (!this.#isCurrent(attempt) || epoch <= this.highestEpoch) return resolve(false);
        // Made before `began()`, which may end the term within the call.
        const ended = new Promise((end) => attempt.addEventListener('abort', end));
        this.epoch = this.highestEpoch = epoch;
        this.#isInDoubt = false;
        this.#tab.onTermStart(epoch);
        resolve(true);
        await ended;
      };
      this.#browser.locks
        .request(`${this.#root}leader`, lockOptions(), granted)
        .catch((error: Error) => {
          if (attempt.aborted) return;
          if (this.epoch === epoch) this.#onStolen();
          else this.#retry(error);
        });
    });
  }

  /** Another tab leads next: on request, after a stall of this one, or against the rules. */
  #onStolen(): void {
    this.detectStall();
    // Another tab may have decided to take the lock just before it heard this one again.
    const hasStalled = this.#isInDoubt || this.#browser.now() < this.#resumedAt + this.#stallMs;
    const isExpected = hasStalled || this.#tab.isHandingOver;
    if (!isExpected)
      this.#tab.fault('lock-stolen', 'The leader lock was stolen while this tab was responsive.');
    this.#lost(hasStalled ? 'stalled' : 'higher-epoch');
  }

  /** Ends the term of this tab, or its wait, and sends it to the end of the line. */
  #lost(reason: TermEndReason): void {
    this.release(this.#tab.isHandingOver ? 'transferred' : reason);
    this.queue();
  }

  /** Another tab has taken a lock while this one waited, or the browser has refused the request. */
  #retry(error: Error): void {
    if (error.name !== 'AbortError')
      this.#tab.fault('lock-failed', `A Web Lock request failed: ${error}`, error);
    this.#pause();
  }

  /** Lets other tabs go first. */
  #pause(): void {
    this.release('higher-epoch');
    this.#browser.timer(() => this.queue(), RETRY_MS);
  }

  /**
   * Stores the next epoch, and gives it. Gives `null` when the browser cannot store it, so that another
   * tab tries. When that fails twice in a row, this tab leads all the same, since one tab has to.
   */
  async #reserveEpoch(): Promise<number | null> {
    try {
      const epoch = await this.#browser.count(this.highestEpoch);
      this.#hasFailed = false;
      return epoch;
    } catch (error) {
      this.#tab.fault(
        'epoch-not-stored',
        `The epoch could not be stored, so epochs may restart once all tabs have closed: ${error}`,
        error,
      );
      const isAgain = this.#hasFailed;
      this.#hasFailed = true;
      return isAgain ? this.highestEpoch + 1 : null;
    }
  }

  #isCurrent(attempt: AbortSignal): boolean {
    this.detectStall();
    return !attempt.aborted;
  }
}

/** After a pause this long a leader always checks its lock, whatever the hang timeout. */
const STALL_MS = 2000;

/** How long a tab waits before it queues again when it has lost its place in the line. */
const RETRY_MS = 1000;
