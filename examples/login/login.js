import { service, state } from '@doyen/core/service';
import { join } from '@doyen/core/tabs';

/**
 * Provides an authenticated `fetch`. When the access token is rejected, the leader refreshes it
 * once for all tabs, because servers treat a reused refresh token as stolen and end the session.
 */
export async function openLogin() {
  const node = await join({ cluster: 'login' });
  const token = state(node, 'token', null);
  const login = service(
    node,
    'login',
    (term) => {
      let refreshing = null;
      const refresh = async () => {
        // With `keepalive`, the browser stores the new cookie even if this tab closes.
        const response = await fetch('/api/refresh', { method: 'POST', keepalive: true });
        if (!response.ok) throw new Error('The user has to log in again.');
        const { access } = await response.json();
        token.set(term, access);
        return access;
      };
      return {
        /** Returns a token to replace `refused`, refreshing only if necessary. */
        renew: ({ refused }) => {
          if (token.value !== refused) return token.value;
          refreshing ??= refresh().finally(() => {
            refreshing = null;
          });
          return refreshing;
        },
      };
    },
    { retry: ['renew'] },
  );
  const send = (url, options, access) => {
    const headers = { ...options?.headers, authorization: `Bearer ${access}` };
    return fetch(url, { ...options, headers });
  };
  const fetchWithLogin = async (url, options) => {
    const used = token.value;
    const response = used ? await send(url, options, used) : null;
    if (response && response.status !== 401) return response;
    return send(url, options, await login.renew({ refused: used }));
  };
  return { node, fetchWithLogin };
}
