import { attempt, element, showStatus } from '../common/page.ts';
import { currentUser, fetchWithLogin, login } from './login.ts';

const user = currentUser() ?? (await logIn('ada'));

/** Stands in for a login form. */
async function logIn(name: string): Promise<string> {
  await fetch(`/api/login?user=${encodeURIComponent(name)}`, { method: 'POST' });
  return name;
}

async function ask(): Promise<string> {
  const answer = await (await fetchWithLogin(user, '/api/data')).text();
  element('#answer').textContent = answer;
  return answer;
}

login(user).subscribe(showStatus);
attempt(ask);
setInterval(() => attempt(ask), 1000);

// For the console and the tests.
Object.assign(globalThis, { ask });
