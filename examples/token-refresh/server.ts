import { randomUUID } from 'node:crypto';
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';

const TEN_SECONDS_MS = 10_000;

/**
 * Stands in for an authentication server whose refresh tokens are single-use. It asks for no
 * password and does not sign its tokens, so do not deploy it.
 */
export class LoginServer {
  #lifeMs;
  #accessTokens = new Map<string, { user: string; expiresAt: number }>();
  #spentTokens = new Set<string>();
  refreshes = 0;
  /** Counts reused refresh tokens. A real server would end the session on the first reuse. */
  thefts = 0;

  constructor({ lifeMs = TEN_SECONDS_MS } = {}) {
    this.#lifeMs = lifeMs;
  }

  /** Expires the access tokens. */
  expire() {
    this.#accessTokens.clear();
  }

  readonly handle: RequestListener = (request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://localhost');
    if (pathname === '/login') setCookies(response, searchParams.get('user') ?? '').end();
    else if (pathname === '/refresh') this.#renew(request, response);
    else this.#greet(request, response);
  };

  #renew({ headers }: IncomingMessage, response: ServerResponse) {
    const [, id, name] = /refresh=([\w-]+)\.([^;]+)/.exec(headers.cookie ?? '') ?? [];
    if (!id || !name) return response.writeHead(401).end();
    if (this.#spentTokens.has(id)) {
      this.thefts += 1;
      return response.writeHead(401).end();
    }
    this.#spentTokens.add(id);
    this.refreshes += 1;

    const user = decodeURIComponent(name);
    const access = randomUUID();
    this.#accessTokens.set(access, { user, expiresAt: Date.now() + this.#lifeMs });
    response.setHeader('content-type', 'application/json');
    return setCookies(response, user).end(JSON.stringify({ access }));
  }

  #greet({ headers }: IncomingMessage, response: ServerResponse) {
    const token = this.#accessTokens.get(headers.authorization?.replace('Bearer ', '') ?? '');
    if (!token || Date.now() > token.expiresAt) return response.writeHead(401).end();

    return response.end(
      `Hello, ${token.user}. The token was refreshed ${this.refreshes} times, for all tabs.`,
    );
  }
}

/** Sets both cookies together, so that `user` always says whose refresh token the browser has. */
function setCookies(response: ServerResponse, user: string) {
  const name = encodeURIComponent(user);
  return response.setHeader('set-cookie', [
    `refresh=${randomUUID()}.${name}; HttpOnly; SameSite=Strict; Path=/`,
    `user=${name}; SameSite=Strict; Path=/`,
  ]);
}
