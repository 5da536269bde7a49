const POLL_MS = 400;
const TIMEOUT_MS = 5_000;

interface Endpoints {
  readonly status: string;
  readonly restart: string;
}

/** Polls a server for its sockets. A WebSocket of its own would spoil the count. */
export class ServerMonitor<Report> {
  status: 'unknown' | 'running' | 'restarting' | 'unreachable' = 'unknown';
  /** The server's latest response, or `null` while there is none. */
  report: Report | null = null;
  readonly #endpoints: Endpoints;
  readonly #onChange: () => void;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #latestRequest = 0;

  constructor(endpoints: Endpoints, onChange: () => void) {
    this.#endpoints = endpoints;
    this.#onChange = onChange;
    void this.refresh();
  }

  async restart(): Promise<void> {
    this.status = 'restarting';
    await this.#request(this.#endpoints.restart, 'POST');
    await this.refresh();
  }

  async refresh(): Promise<void> {
    clearTimeout(this.#timer);
    const request = ++this.#latestRequest;
    const body = await this.#request(this.#endpoints.status);
    // A slow response must not overwrite a newer one, or start a second polling loop.
    if (request !== this.#latestRequest) return;
    this.report = body;
    if (!body) this.status = 'unreachable';
    else this.status = body.isRestarting ? 'restarting' : 'running';
    this.#timer = setTimeout(() => this.refresh(), POLL_MS);
    this.#onChange();
  }

  async #request(path: string, method = 'GET') {
    try {
      const response = await fetch(path, { method, signal: AbortSignal.timeout(TIMEOUT_MS) });
      return (await response.json()) as (Report & { isRestarting: boolean }) | null;
    } catch {
      // Reported as `unreachable`.
      return null;
    }
  }
}
