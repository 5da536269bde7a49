const POLL_MS = 400;
const TIMEOUT_MS = 5_000;

/** Polls the server for this browser's sockets. A WebSocket of its own would spoil the count. */
export class ServerMonitor {
  status: 'unknown' | 'running' | 'restarting' | 'unreachable' = 'unknown';
  /** The ID of the member that opened each socket. */
  sockets: readonly string[] = [];
  readonly #browser: string;
  readonly #onChange: () => void;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #latestRequest = 0;

  constructor(browser: string, onChange: () => void) {
    this.#browser = browser;
    this.#onChange = onChange;
    void this.refresh();
  }

  async restart(): Promise<void> {
    this.status = 'restarting';
    await this.#request('/feed/restart', 'POST');
    await this.refresh();
  }

  async refresh(): Promise<void> {
    clearTimeout(this.#timer);
    const request = ++this.#latestRequest;
    const body = await this.#request(`/feed/status?browser=${this.#browser}`);
    // A slow response must not overwrite a newer one, or start a second polling loop.
    if (request !== this.#latestRequest) return;
    this.sockets = body?.sockets ?? [];
    if (!body) this.status = 'unreachable';
    else this.status = body.isRestarting ? 'restarting' : 'running';
    this.#timer = setTimeout(() => this.refresh(), POLL_MS);
    this.#onChange();
  }

  async #request(path: string, method = 'GET') {
    try {
      const response = await fetch(path, { method, signal: AbortSignal.timeout(TIMEOUT_MS) });
      return (await response.json()) as { isRestarting: boolean; sockets: string[] } | null;
    } catch {
      // Reported as `unreachable`.
      return null;
    }
  }
}
