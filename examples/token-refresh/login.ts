import { type SharedContext, shared } from '@doyen/core/shared';

/** Runs in the leading tab only, because servers end the session if a refresh token is reused. */
function manageToken({ previous: token, publish }: SharedContext<string>) {
  let refreshing: Promise<string> | undefined;
  async function refresh() {
    // Every tab waits for this one request, so it must not hang.
    const signal = AbortSignal.timeout(10_000);
    // With `keepalive`, the browser stores the new cookie even if this tab closes.
    const response = await fetch('/api/refresh', { method: 'POST', keepalive: true, signal });
    if (!response.ok) throw new Error('The user has to log in again.');
    token = (await response.json()).access;
    publish(token);
    return token;
  }
  return {
    /** Returns a token to replace `refused`, refreshing only if necessary. */
    renew(refused: string) {
      if (token && token !== refused) return refreshing ?? token;
      refreshing ??= refresh().finally(() => {
        refreshing = undefined;
      });
      return refreshing;
    },
  };
}

export const login = shared('login', manageToken, {
  initial: '',
  idempotent: ['renew'],
  // Remember the token between requests, even if nothing subscribes.
  idleTimeoutMs: Infinity,
});

/** Fetches with the access token, and renews it if the server rejects it. */
export async function fetchWithLogin(url: string, options?: RequestInit): Promise<Response> {
  const send = (token: string) => {
    const headers = new Headers(options?.headers);
    headers.set('authorization', `Bearer ${token}`);
    return fetch(url, { ...options, headers });
  };
  const token = login.getSnapshot().value || (await login.api.renew(''));
  const response = await send(token);
  return response.status === 401 ? send(await login.api.renew(token)) : response;
}
