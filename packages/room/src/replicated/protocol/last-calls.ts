import { findCaller } from './callers.ts';
import type { Environment } from './environment.ts';
import type { Message } from './messages.ts';
import type { Snapshot } from './snapshot.ts';

/**
 * The calls of pages that have closed, kept in case this member coordinates next (R38i). They run
 * as new calls. As replays, they would conflict with each other if their action stamps the time.
 */
export class LastCalls {
  readonly #env: Pick<Environment, 'now'>;
  readonly #messages = new Map<string, { message: Message<'calls'>; expiresAt: number }>();

  constructor(env: Pick<Environment, 'now'>) {
    this.#env = env;
  }

  add(from: string, message: Message<'calls'>): void {
    this.#messages.set(from, { message, expiresAt: this.#env.now() + KEEP_MS });
  }

  /** Returns those that `published` still lacks, by their caller, and forgets the others. */
  missingFrom(published: Snapshot): [from: string, message: Message<'calls'>][] {
    for (const [from, { message, expiresAt }] of this.#messages) {
      const hasRun = (findCaller(published, from)?.id ?? 0) >= (message.calls.at(-1)?.id ?? 0);
      if (hasRun || this.#env.now() > expiresAt) this.#messages.delete(from);
    }
    return Array.from(this.#messages, ([from, { message }]) => [from, message]);
  }
}

/** Outlasts a failover. A later call could overwrite newer work, so it is left to a replay. */
const KEEP_MS = 6000;
