import { ownerOf } from '../ballot.ts';
import type { Environment } from '../environment.ts';
import { CHUNK_BYTES, missingChunkOf } from '../log.ts';
import { Retry } from '../retry.ts';
import type { Snapshot } from '../snapshot.ts';

/**
 * Completes a newcomer's log once it is ready, newest chunk first. Without it, a member could be
 * the last to hold a fork and yet be unable to replay the calls from before it joined.
 */
export class LogFetcher {
  readonly #env: Environment;
  #request: { readonly key: string; readonly retry: Retry; attempts: number } | undefined;
  /** Moves on only after a timeout, or another newcomer would cost a timeout for every chunk. */
  #turn = 0;

  constructor(env: Environment) {
    this.#env = env;
  }

  onProgress(): void {
    this.#request?.retry.postpone();
  }

  poll({ ballot, log }: Snapshot, replicas: readonly string[]): void {
    const number = missingChunkOf(log);
    const env = this.#env;
    // A server lacks chunks if it has adopted a copy without its log. It does not fetch them,
    // because a visitor could forge them.
    if (number === undefined || env.isServer(env.self)) return;

    const key = `${number}/${ballot}`;
    if (this.#request?.key !== key) this.#request = { key, retry: new Retry(env), attempts: 0 };
    const request = this.#request;

    // The coordinator is asked last: it has the most to send, and can be a newcomer itself.
    const coordinator = ownerOf(ballot);
    const peers = replicas.filter((each) => each !== coordinator && env.trusts(each));
    const sources = [...peers, coordinator].filter((each) => each !== env.self);

    // If nobody has the chunk, asking forever would keep an idle room busy (R19).
    if (request.attempts >= ROUNDS * sources.length || !request.retry.attempt(CHUNK_BYTES)) return;
    if (request.attempts > 0) this.#turn += 1;
    request.attempts += 1;
    const source = sources[this.#turn % sources.length] as string;
    env.send(source, { type: 'fetch-chunk', ballot, number });
  }
}

const ROUNDS = 3;
