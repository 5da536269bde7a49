import { DoyenError, type DoyenNode } from '@doyen/core';
import { Alarm, hasTabs, isBrowser, shortHash } from '@doyen/core/internal';
import { browserKey, join } from '@doyen/core/tabs';
import { Backoff } from '@doyen/core/transport';
import { uuidv4 } from 'lib0/random';
import type { ProviderOptions } from '../common/options.ts';
import type { Membership, MembershipListener, Session } from './membership.ts';

/** Providers share a cluster, and so a connection, if these are equal. */
type Identity = Pick<ProviderOptions, 'url' | 'room' | 'user'>;

/**
 * Joins the tabs that have the same document open, for as long as the provider is connected (Y20).
 * It leaves on `disconnect()`, because Lexical never destroys a provider.
 */
export class OwnNode implements Membership {
  node: DoyenNode | null = null;
  readonly #identity: string;
  readonly #session: Session;
  readonly #listener: MembershipListener;
  /** Aborting cancels the join, or makes its node leave. `null` while disconnected. */
  #attempt: AbortController | null = null;
  #retry: Alarm | undefined;

  /** Throws unless a provider can join tabs here. `caller` is named in errors. */
  static check(caller: string): void {
    if (hasTabs()) return;
    throw new DoyenError(
      'unsupported',
      `${caller}: this runtime has no browser tabs to join. Pass the node option. During server rendering, create the provider in an effect instead. In tests, use fakeTabs().`,
    );
  }

  constructor({ url, room, user }: Identity, session: Session, listener: MembershipListener) {
    this.#identity = JSON.stringify([url, room, user]);
    this.#session = session;
    this.#listener = listener;
  }

  get shouldConnect(): boolean {
    return this.#attempt !== null;
  }

  connect(): void {
    void this.#join(new Backoff(RETRY), performance.now() + ALONE_AFTER_MS);
  }

  disconnect(): void {
    const attempt = this.#attempt;
    this.#attempt = null;
    this.#retry?.cancel();
    this.#release(attempt);
  }

  close(): void {
    this.disconnect();
  }

  /** @param aloneAt - When to stop trying to join the other tabs. */
  async #join(backoff: Backoff, aloneAt: number): Promise<void> {
    const attempt = new AbortController();
    const { signal } = attempt;
    this.#attempt = attempt;
    const onFailure = (cause: unknown): void => {
      // Set first, so that a listener which disconnects can cancel it.
      this.#retry = new Alarm(() => this.#join(backoff, aloneAt), backoff.nextDelayMs());
      this.#release(attempt);
      const message = `Could not join this browser's other tabs, and will try again. Until then, edits are not sent. ${cause}`;
      this.#listener.fault({ code: 'join-failed', message, cause });
      this.#listener.changed();
    };
    let node: DoyenNode;
    try {
      // The name appears in locks, logs and the server's URL, so it must not reveal its parts.
      const cluster = `yjs/${shortHash(this.#identity + (await clusterKey(aloneAt)))}`;
      node = await join({ cluster, signal });
    } catch (cause) {
      return signal.aborted ? undefined : onFailure(cause);
    }
    if (signal.aborted) return;
    node.addEventListener(
      'statechange',
      ({ state, error }) => {
        // Aborting makes a follower leave synchronously, before this listener has been removed.
        if (signal.aborted) return;
        if (error?.code === 'storage-cleared') hasStaleLocks = true;
        if (state === 'failed') onFailure(error);
        else if (state === 'left') this.#listener.ended();
        else this.#listener.changed();
      },
      { signal },
    );
    this.node = node;
    this.#session.activate(node);
    this.#session.connect();
    this.#listener.changed();
  }

  #release(attempt: AbortController | null): void {
    this.node = null;
    // This sends the last edits to the other tabs, which the node cannot do once it has left.
    this.#session.deactivate({ isLeaving: true });
    attempt?.abort();
  }
}

/** Separates browsers, whose leaders would otherwise fence each other at the server's gate. */
async function clusterKey(aloneAt: number): Promise<string> {
  // Under fakeTabs(), there may be no IndexedDB.
  if (!isBrowser()) return '';
  // Storage that stays broken must not keep edits from the server, so this tab connects by itself.
  if (hasStaleLocks || performance.now() >= aloneAt) return uuidv4();
  // Browser bugs can leave an IndexedDB request pending forever.
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error('IndexedDB did not respond.')), KEY_TIMEOUT_MS);
    browserKey()
      .then(resolve, reject)
      .finally(() => clearTimeout(timer));
  });
}

/** Once site data is cleared, this page cannot see the locks of newer tabs, so joining them would fail again (B8c). */
let hasStaleLocks = false;

const RETRY = { baseMs: 500, maxMs: 4_000 };
const ALONE_AFTER_MS = 10_000;
const KEY_TIMEOUT_MS = ALONE_AFTER_MS / 2;
