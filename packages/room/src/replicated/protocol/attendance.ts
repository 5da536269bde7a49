import type { Member } from '../base.ts';
import { isArray, type JsonObject } from '../value/json.ts';
import { expand } from '../value/json-text.ts';
import type { Environment } from './environment.ts';
import type { Delta } from './messages.ts';
import { OUTAGE_MS } from './modes/host-watch.ts';
import type { Snapshot } from './snapshot.ts';
import { prefixIn } from './users.ts';

interface Visit {
  /** The time, on the state's clock, from which the user may see every step. */
  readonly since: number;
  /** When the visit is over, or `Infinity` while the user has a page in the room. */
  endsAt: number;
}

/**
 * Since when each user has been in a server's room (D29b). The steps from before that would show
 * the user what has been deleted since, and other users' inputs and results.
 *
 * A visit outlasts a reload or a short gap, which would otherwise cost a download of the room.
 */
export class Attendance {
  readonly #env: Environment;
  /** By the prefix of the user's instances. */
  readonly #visits = new Map<string, Visit>();
  /** Stands for the visits that a restart may have interrupted, of which nothing is known. */
  #interrupted: Visit | undefined;
  #members: readonly Member[] = [];

  constructor(env: Environment) {
    this.#env = env;
  }

  /** @param head - The last step that the server has saved. */
  poll(head: Snapshot): void {
    const { members } = this.#env;
    if (members === this.#members) return;
    this.#members = members;

    const now = this.#env.now();
    this.#interrupted ??= {
      // However long the outage, a server can have saved its last step without sending it.
      since: Math.min(this.#env.wallNow() - OUTAGE_MS, head.time),
      endsAt: now + OUTAGE_MS,
    };

    const alive = members.filter(({ status }) => status === 'alive');
    const present = new Set(alive.map(({ instance }) => prefixIn(instance)));
    for (const [user, visit] of this.#visits) {
      if (visit.endsAt <= now) this.#visits.delete(user);
      else visit.endsAt = present.has(user) ? Infinity : Math.min(visit.endsAt, now + OUTAGE_MS);
    }

    const since = now < this.#interrupted.endsAt ? this.#interrupted.since : head.time + 1;
    for (const user of present) {
      if (!this.#visits.has(user)) this.#visits.set(user, { since, endsAt: Infinity });
    }
  }

  /** Whether any of these consecutive steps has run an action before the visit of a page's user. */
  predatesVisit(instance: string, deltas: readonly Delta[]): boolean {
    const since = this.#visits.get(prefixIn(instance))?.since ?? Infinity;

    // A delta has no time if that has not changed.
    let time: unknown;
    for (const { batch, patch } of deltas) {
      const expanded = expand(patch);
      const changes = (isArray(expanded) ? expanded[1] : expanded) as JsonObject;
      time = batch?.time ?? changes['time'] ?? time;
      if (typeof time !== 'number') continue;

      if (time >= since) return false;
      if (batch || 'index' in changes) return true;
    }
    return false;
  }
}
