import type { Question } from './questions.ts';

class SignedOutError extends Error {
  override name = 'SignedOutError';
}

const urlFor = (user: string) => `/api/answers?user=${encodeURIComponent(user)}`;
let isRateLimited = false;

export async function fetchAnswer(user: string, { id, text }: Question): Promise<string> {
  const response = await fetch(urlFor(user), {
    method: 'POST',
    headers: { 'idempotency-key': id },
    body: text,
    redirect: 'manual', // a redirect to another site's login would look like a network error
    signal: AbortSignal.timeout(30_000), // not the term's signal, which a reconnect can abort
  });

  isRateLimited = response.status === 429;
  if ([401, 403].includes(response.status) || isLoginPage(response)) throw new SignedOutError();
  if ([400, 413, 422].includes(response.status)) return 'This question was refused.'; // final
  if (!response.ok) throw new Error(`The API responded with status ${response.status}`);
  return (await response.json()).answer;
}

/** Needs no route of its own, because even a 404 shows that the server can be reached. */
export async function canUseApi(user: string): Promise<boolean> {
  if (isRateLimited) return false;
  const options = { method: 'HEAD', cache: 'no-store', redirect: 'manual' } as const;
  const request = fetch(urlFor(user), { ...options, signal: AbortSignal.timeout(30_000) });
  return request.then(({ status }) => status < 500).catch(() => false);
}

function isLoginPage({ type, ok, headers }: Response) {
  return type === 'opaqueredirect' || (ok && headers.get('content-type')?.includes('html'));
}
