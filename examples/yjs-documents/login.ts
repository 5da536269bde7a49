// A STAND-IN for your auth client. Like a cookie, its session is the same in every tab.

export function readSession(): { user: string; token: string } | null {
  return JSON.parse(localStorage.getItem('notes-session') ?? 'null');
}

export async function logIn(user: string) {
  const response = await fetch(`/sessions/${encodeURIComponent(user)}`, { method: 'POST' });
  if (!response.ok) throw new Error(`The server answered with ${response.status}.`);
  localStorage.setItem('notes-session', await response.text());
}

export async function getToken() {
  return readSession()?.token ?? '';
}

export async function endSession(user: string) {
  const session = readSession();
  if (session?.user !== user) return; // an old tab must not log out the next user
  localStorage.removeItem('notes-session');
  await fetch(`/sessions/${session.token}`, { method: 'DELETE' });
}
