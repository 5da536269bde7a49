import type { Question } from './questions.ts';

class SignedOutError extends Error {
  override name = 'SignedOutError';
}

export async function fetchAnswer(user: string, { id, text }: Question): Promise<string> {
  const response = await fetch(`/api/answers?user=${encodeURIComponent(user)}`, {
    method: 'POST',
    headers: { 'idempotency-key': id },
    body: text,
    redirect: 'manual', // a redirect to another site's login would look like a network error
    signal: AbortSignal.timeout(30_000), // not the term's signal, which a reconnect can abort
  });

  if ([401, 403].includes(response.status) || isLoginPage(response)) throw new SignedOutError();
  if ([400, 413, 422].includes(response.status)) return 'This question was refused.'; // final
  if (!response.ok) throw new Error(`The API responded with status ${response.status}`);
  return (await response.json()).answer;
}

function isLoginPage({ type, ok, headers }: Response) {
  return type === 'opaqueredirect' || (ok && headers.get('content-type')?.includes('html'));
}
