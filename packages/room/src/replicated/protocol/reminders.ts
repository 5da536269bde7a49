import type { AcceptorState } from './acceptor.ts';
import { isSameStamp, ownerOf, stampOf } from './ballot.ts';
import type { ActionClient } from './client/client.ts';
import type { Environment } from './environment.ts';
import { Retry } from './retry.ts';
import type { Snapshot } from './snapshot.ts';

/** Tells an idle coordinator what it would not find out by itself, until it has reacted. */
export class Reminders {
  readonly #env: Environment;
  readonly #client: ActionClient;
  /** The mode's appointment at the last poll. No event announces a new one. */
  #lastAppointed: string | null | undefined;
  /**
   * Paces the `nack` that tells the chosen coordinator that it lacks this member's promise. It is
   * replaced when the leader or the appointment that this member follows changes, and when a copy
   * is resumed. The first `nack` would otherwise wait out the backoff of an earlier one.
   */
  #nackRetry: Retry;
  /**
   * Paces the `fork-request` to the acceptor's promised ballot, and is replaced whenever that
   * changes. A request counts only for one ballot, so calls would otherwise wait out the old
   * backoff before the new ballot is even asked (D22b).
   */
  #forkRequestRetry: Retry;

  constructor(env: Environment, client: ActionClient) {
    this.#env = env;
    this.#client = client;
    this.#nackRetry = new Retry(env);
    this.#forkRequestRetry = new Retry(env);
  }

  noteAppointment(appointed: string | null | undefined): void {
    if (appointed !== this.#lastAppointed) this.restartNacks();
    this.#lastAppointed = appointed;
  }

  restartNacks(): void {
    this.#nackRetry = new Retry(this.#env);
  }

  restartForkRequests(): void {
    this.#forkRequestRetry = new Retry(this.#env);
  }

  follow(coordinator: string, { promised }: AcceptorState): void {
    // An idle coordinator would never find out that this member has promised another one (R1).
    if (ownerOf(promised) !== coordinator && this.#nackRetry.attemptWith(coordinator)) {
      this.#env.send(coordinator, { type: 'nack', ballot: promised });
    }
  }

  /** Asks for the fork that the promised ballot has deferred, if this member needs it (D22b). */
  requestFork(current: Snapshot | null, acceptor: AcceptorState, time: number): void {
    // A fork would only reject these, at the cost of downloading the room again afterward (D26).
    if (current) this.#client.rejectUnsentFinal();
    if (!this.#needsFork(current, acceptor, time) || !this.#forkRequestRetry.attempt()) return;

    const ballot = acceptor.promised;
    this.#env.send(ownerOf(ballot), { type: 'fork-request', ballot });
  }

  /** Whether this member has something to show or to run that cannot wait for the server. */
  #needsFork(current: Snapshot | null, { history }: AcceptorState, time: number): boolean {
    // A saved copy that the acceptor has resumed is published only once a ballot has committed it.
    if (!current || !isSameStamp(current, stampOf(history?.head))) return true;
    if (this.#client.pendingCount > 0 || this.#client.backlog.calls.length > 0) return true;

    const [timer] = current.timers;
    return timer !== undefined && this.#env.isDue(this.#env.now() + timer.dueAt - time);
  }
}
