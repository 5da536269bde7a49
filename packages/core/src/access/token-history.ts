/**
 * Notices a `token` option that keeps returning a denied token. That usually means that it has
 * captured a value, such as a component's state, and signing in again would not help.
 */
export class TokenHistory {
  #latest: string | undefined;
  #isRepeat = false;

  /** Records the token of a connection attempt. */
  add(token: string | undefined): void {
    this.#isRepeat = Boolean(token) && token === this.#latest;
    this.#latest = token;
  }

  get latest(): string | undefined {
    return this.#latest;
  }

  /** What to append to the message when two attempts in a row have been denied. */
  get denialHint(): string {
    return this.#isRepeat
      ? ' token() returned the same string that was just denied. If it has been renewed, read it from a ref or your auth client instead of capturing it.'
      : '';
  }
}
