import { isLocalNetwork } from '../access/origins.ts';

/**
 * Chromium blocks a public page's sockets to private addresses unless the user allows them. To a
 * script, that looks like a server that is down, so this follows the permission instead.
 */
export class LocalNetworkAccess {
  readonly #url: string;
  /** The browser keeps each `state` current. Empty if it has no such permission. */
  readonly #statuses: { readonly state: string }[] = [];

  constructor(url: string) {
    this.#url = url;
    for (const name of PERMISSIONS) {
      globalThis.navigator?.permissions?.query({ name: name as PermissionName }).then(
        (status) => this.#statuses.push(status),
        // A browser rejects a name that it does not know, and then blocks nothing for it.
        () => undefined,
      );
    }
  }

  /** A sentence to append to the message of a failed connection, or `''`. */
  get hint(): string {
    return this.#mayBeBlocked ? HINT : '';
  }

  get #mayBeBlocked(): boolean {
    const states = this.#statuses.map(({ state }) => state);
    if (states.length === 0) return false;

    // Any name can resolve to a private address, so a denial counts whatever the URL is. But every
    // insecure page is denied, including one on the private network, which needs no permission.
    const isPageLocal = isLocalNetwork(location.origin);
    if (states.includes('denied')) return isSecureContext || !isPageLocal;

    // A prompt that was dismissed leaves no denial.
    return !states.includes('granted') && !isPageLocal && isLocalNetwork(this.#url);
  }
}

/** Newer versions of Chromium split the first into the other two. */
const PERMISSIONS = ['local-network-access', 'local-network', 'loopback-network'];

const HINT =
  " If that is a private address, allow Local Network Access in the browser's settings for this site, which must use HTTPS.";
