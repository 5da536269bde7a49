import type { Target } from './connection.ts';

/**
 * A `user` whom the page has passed to `sharedSocket()`, until it passes another. A new connection
 * may carry this user's cookie, whoever made the edits that it sends.
 */
interface Login {
  readonly user: string;
  /** Where a server has answered this user's sockets, as `entranceOf()` describes it. */
  readonly entrances: Set<string>;
}

export function beginLogin(user: string): void {
  if (latest?.user !== user) latest = { user, entrances: new Set() };
}

/** Judges, for one socket, whether another user has logged in since an edit was made (Y44b). */
export class LoginWatch {
  readonly #user: Target['user'];
  readonly #entrance: string;
  /** A socket that is created after another user's login has not been replaced by it. */
  readonly #atCreation = latest;

  constructor(target: Target) {
    this.#user = target.user;
    this.#entrance = entranceOf(target);
  }

  /** The server has answered the socket. */
  onAnswer(): void {
    if (latest && latest.user === this.#user) latest.entrances.add(this.#entrance);
  }

  /** Call this at an edit. The result says whether that edit may still be sent again. */
  permit(): () => boolean {
    const tolerated = latest === this.#atCreation || this.#isBeside(latest) ? latest : undefined;
    return () => !this.#user || latest?.user === this.#user || latest === tolerated;
  }

  /**
   * Whether a login is the page's second account, rather than its next user. Until that login is
   * connected, this socket's editor may only be making its last edits on the way out. At the same
   * entrance, only the cookie could tell the two users apart, and they cannot both have it.
   */
  #isBeside(login: Login | undefined): boolean {
    return login !== undefined && login.entrances.size > 0 && !login.entrances.has(this.#entrance);
  }
}

/** The server, and what is visible of the login. A URL's path names only the document. */
function entranceOf({ url, subprotocols }: Target): string {
  const { origin, search } = new URL(url);
  return JSON.stringify([origin, search, subprotocols]);
}

let latest: Login | undefined;
