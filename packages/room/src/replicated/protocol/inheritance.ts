import { createBallot, numberOf } from './ballot.ts';
import type { ActionClient } from './client/client.ts';
import type { Environment } from './environment.ts';
import type { Mode } from './modes/mode.ts';
import type { Saved, Snapshot } from './snapshot.ts';

/** What a page takes over from the saved copies of its device's other pages (R21). */
export class Inheritance {
  /**
   * The saved snapshot that `resume()` last put into the acceptor. Like every copy, it was
   * committed, and this member's promises say so while it is the head. Recovery could otherwise
   * take its last step for an unconfirmed one, and lower the fork's stake (R12).
   */
  resumed: Snapshot | null = null;
  /**
   * The strongest copy that this page has inherited. Always `null` once a snapshot is published.
   * Until then, it supplies the clock and the snapshot that waiting calls are saved with. Without
   * it, a call that is made before the page has found a host would not survive a reload (R38).
   */
  strongest: Saved | null = null;
  readonly #env: Environment;
  readonly #mode: Mode;
  readonly #client: ActionClient;

  constructor(env: Environment, mode: Mode, client: ActionClient) {
    this.#env = env;
    this.#mode = mode;
    this.#client = client;
  }

  /** Takes the copies' calls. Returns the copy to resume, if one beats the acceptor's `head`. */
  take(copies: readonly Saved[], head: Snapshot | undefined): Saved | null {
    const mode = this.#mode;
    const ranked = [...copies].sort((a, b) => mode.compareHistories(a.snapshot, b.snapshot));
    const best = ranked.at(-1);
    if (!best) return null;

    const { published, backlog } = this.#client;
    for (const copy of ranked) backlog.inherit(copy.snapshot, copy.backlog);

    const known = this.strongest?.snapshot;
    if (!published && (!known || mode.compareHistories(best.snapshot, known) > 0)) {
      this.strongest = best;
    }

    if (!head) return best;
    // A copy of this page's own fork is at most a few steps ahead, and the backlog now has their
    // calls. Resuming it would start a new fork for nothing.
    if (head.fork !== best.snapshot.fork && mode.compareHistories(best.snapshot, head) > 0) {
      return best;
    }

    // This saves the new backlog together with the removal of the copies that it came from.
    if (published) this.#client.publish(published);
    return null;
  }

  /** Puts a saved copy into this member's acceptor, from where the next recovery can choose it. */
  resume({ snapshot: saved, skewMs }: Saved, hasPromised: boolean): void {
    const env = this.#env;
    const { counters } = env;
    counters.ballot = Math.max(counters.ballot, numberOf(saved.ballot));

    // An acceptor that has made a promise would refuse the old ballot, so the copy becomes a new
    // fork.
    const ballot = hasPromised ? createBallot(++counters.ballot, env.self) : saved.ballot;
    const snapshot = hasPromised
      ? { ...(this.#mode.detach?.(saved) ?? saved), ballot, fork: ballot }
      : saved;
    // Only the wall clock knows how long the room has been closed.
    const time = Math.max(saved.time, Math.floor(env.wallNow() + skewMs));

    this.resumed = snapshot;
    const update = { snapshot, deltas: [] };
    env.store({ type: 'accept', ballot, sequence: 0, update, committed: 0, time });
  }
}
