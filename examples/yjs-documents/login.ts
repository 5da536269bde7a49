// A STAND-IN for your auth client. Like a cookie, its session is the same in every tab.

export function readSession(): { user: string; token: string } | null {
  return JSON.parse(localStorage.getItem('notes-session') ?? 'null');
}

export async function logIn(user: string) {
  const response = await request('POST', user);
  localStorage.setItem('notes-session', await response.text());
}

export async function getToken() {
  return readSession()?.token ?? '';
}

export async function endSession(user: string) {
  const session = readSession();
  if (session?.user !== user) return; // an old tab must not log out the next user
  await request('DELETE', session.token); // first, because a retry needs the token
  if (readSession()?.token === session.token) localStorage.removeItem('notes-session');
}

async function request(method: string, id: string) {
  const signal = AbortSignal.timeout(10_000);
  const response = await fetch(`/sessions/${encodeURIComponent(id)}`, { method, signal });
  if (!response.ok) throw new Error(`The server answered with ${response.status}.`);
  return response;
}
