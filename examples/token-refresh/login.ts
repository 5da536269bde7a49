import { type SharedContext, shared } from '@doyen/core/shared';

/** Check for this by its name, because an error from the leader is a copy without its class. */
class SignedOutError extends Error {
  override name = 'SignedOutError';
  override message = 'The user has to log in again.';
}

/** Returns the ID of whoever is logged in now, which can change while a page is open. */
export function currentUser(): string | undefined {
  const id = document.cookie.match(/(?:^|; )user=([^;]+)/)?.[1];
  return id && decodeURIComponent(id);
}

async function requestToken(user: string): Promise<string> {
  // A tab that the previous user has left open must not spend the next user's refresh token.
  if (currentUser() !== user) throw new SignedOutError();

  const response = await fetch('/api/refresh', {
    method: 'POST',
    keepalive: true, // stores the new cookie even if this tab closes
    signal: AbortSignal.timeout(10_000), // every tab waits for this request
  });
  if (response.status === 401) throw new SignedOutError();
  if (!response.ok) throw new Error(`/api/refresh responded with ${response.status}`);
  return (await response.json()).access;
}

/** Runs in the leading tab only, because servers end the session if a refresh token is reused. */
function manageToken({ key, previous: token, publish }: SharedContext<string>) {
  let refreshing: Promise<string> | undefined;
  async function refresh() {
    token = await requestToken(key);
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

/** Fetches with the user's access token, and renews it if the server rejects it. */
export async function fetchWithLogin(user: string, url: string, options?: RequestInit) {
  const send = (token: string) => {
    const headers = new Headers(options?.headers);
    headers.set('authorization', `Bearer ${token}`);
    return fetch(url, { ...options, headers });
  };

  const { api, getSnapshot } = login(user);
  const token = getSnapshot().value || (await api.renew(''));
  const response = await send(token);
  return response.status === 401 ? send(await api.renew(token)) : response;
}
