import { randomUUID } from 'node:crypto';
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';

const TEN_SECONDS_MS = 10_000;

/** An authentication server with refresh token rotation: each token is single-use. */
export class LoginServer {
  #lifeMs;
  #access = '';
  #goodUntil = 0;
  #refresh = '';
  refreshes = 0;
  /** Counts reused refresh tokens. A real server would end the session on the first reuse. */
  thefts = 0;

  constructor({ lifeMs = TEN_SECONDS_MS } = {}) {
    this.#lifeMs = lifeMs;
  }

  /** Expires the access token. */
  expire() {
    this.#goodUntil = 0;
  }

  readonly handle: RequestListener = (request, response) => {
    if (request.url === '/refresh') return this.#renew(request, response);
    const isGood = request.headers.authorization === `Bearer ${this.#access}`;
    if (!isGood || Date.now() > this.#goodUntil) return response.writeHead(401).end();
    return response.end(`Hello. The token was refreshed ${this.refreshes} times, for all tabs.`);
  };

  #renew(request: IncomingMessage, response: ServerResponse) {
    const used = /refresh=([\w-]+)/.exec(request.headers.cookie ?? '')?.[1];
    // This example has no login form, so a request without a token counts as a new login.
    if (used && this.#refresh && used !== this.#refresh) {
      this.thefts += 1;
      return response.writeHead(401).end();
    }
    this.refreshes += 1;
    this.#refresh = randomUUID();
    this.#access = randomUUID();
    this.#goodUntil = Date.now() + this.#lifeMs;
    const cookie = `refresh=${this.#refresh}; HttpOnly; SameSite=Strict; Path=/`;
    response.writeHead(200, { 'content-type': 'application/json', 'set-cookie': cookie });
    return response.end(JSON.stringify({ access: this.#access }));
  }
}
