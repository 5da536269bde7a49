import { attempt, element, showStatus } from '../common/page.ts';
import { fetchWithLogin, login } from './login.ts';

async function ask(): Promise<string> {
  const answer = await (await fetchWithLogin('/api/data')).text();
  element('#answer').textContent = answer;
  return answer;
}

login.subscribe(showStatus);
attempt(ask);
setInterval(() => attempt(ask), 1000);

// For the console and the tests.
Object.assign(globalThis, { ask });
