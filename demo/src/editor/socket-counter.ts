/** The server's connection counts for one document. */
export interface SocketCounts {
  /** Includes sockets that are closing. */
  readonly sockets: number;
  readonly leaders: number;
  readonly guests: number;
}

const POLL_INTERVAL_MS = 1_000;
const TIMEOUT_MS = 3_000;

/**
 * Polls the server for socket counts. An event stream per tab would hit the browser's limit of six
 * connections per host.
 */
export class SocketCounter {
  readonly #url: string;
  readonly #changed: () => void;
  #counts: SocketCounts | null = null;
  #hasAsked = false;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #round = 0;

  constructor(url: string, changed: () => void) {
    this.#url = url;
    this.#changed = changed;
    void this.refresh();
  }

  /** `null` while the server is not responding. */
  get counts(): SocketCounts | null {
    return this.#counts;
  }

  get isUnanswered(): boolean {
    return this.#hasAsked && this.#counts === null;
  }

  /** Fetches the counts now and restarts the polling interval. */
  async refresh(): Promise<void> {
    clearTimeout(this.#timer);
    this.#round += 1;
    const round = this.#round;
    const counts = await fetchCounts(this.#url);
    // An older answer must not replace a newer one.
    if (round !== this.#round) return;
    this.#timer = setTimeout(() => void this.refresh(), POLL_INTERVAL_MS);
    this.#counts = counts;
    this.#hasAsked = true;
    this.#changed();
  }
}

async function fetchCounts(url: string): Promise<SocketCounts | null> {
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(TIMEOUT_MS) });
    if (!response.ok) return null;
    const { sockets, leaders, guests } = (await response.json()) as Partial<SocketCounts>;
    const isCount = [sockets, leaders, guests].every((value) => Number.isInteger(value));
    return isCount ? ({ sockets, leaders, guests } as SocketCounts) : null;
  } catch {
    // An unreachable server is expected here, and means that there are no counts to show.
    return null;
  }
}
