const POLL_INTERVAL_MS = 1_000;
const TIMEOUT_MS = 3_000;

/**
 * Polls the server for a document's socket count. An event stream per tab would hit the browser's
 * limit of six connections per host.
 */
export class SocketCounter {
  readonly #url: string;
  readonly #changed: () => void;
  #count: number | null = null;
  #hasAsked = false;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #round = 0;

  constructor(url: string, changed: () => void) {
    this.#url = url;
    this.#changed = changed;
    void this.refresh();
  }

  /** Includes sockets that are closing. `null` while the server is not responding. */
  get count(): number | null {
    return this.#count;
  }

  get isUnanswered(): boolean {
    return this.#hasAsked && this.#count === null;
  }

  /** Fetches the count now and restarts the polling interval. */
  async refresh(): Promise<void> {
    clearTimeout(this.#timer);
    this.#round += 1;
    const round = this.#round;
    const count = await fetchCount(this.#url);
    // An older answer must not replace a newer one.
    if (round !== this.#round) return;
    this.#timer = setTimeout(() => void this.refresh(), POLL_INTERVAL_MS);
    this.#count = count;
    this.#hasAsked = true;
    this.#changed();
  }
}

async function fetchCount(url: string): Promise<number | null> {
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(TIMEOUT_MS) });
    if (!response.ok) return null;
    const { sockets } = (await response.json()) as { readonly sockets?: unknown };
    return typeof sockets === 'number' ? sockets : null;
  } catch {
    // An unreachable server is expected here, and means that there is no count to show.
    return null;
  }
}
