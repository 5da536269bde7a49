import type { Question } from './questions.ts';

export class SignedOutError extends Error {}

export async function fetchAnswer({ id, text }: Question): Promise<string> {
  const response = await fetch('/api/answers', {
    method: 'POST',
    headers: { 'idempotency-key': id },
    body: text,
    redirect: 'manual', // a redirect to another site's login would look like a network error
    signal: AbortSignal.timeout(30_000), // not the term's signal, which a reconnect can abort
  });

  if (response.status === 401 || isLoginPage(response)) throw new SignedOutError('Signed out');
  if (response.status === 400) return 'This question was refused.'; // a retry would not help
  if (!response.ok) throw new Error(`The API responded with status ${response.status}`);
  return (await response.json()).answer;
}

function isLoginPage({ type, ok, headers }: Response) {
  return type === 'opaqueredirect' || (ok && headers.get('content-type')?.includes('html'));
}
