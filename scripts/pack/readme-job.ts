import { onTestFinished } from 'vitest';
import { launchHeadless } from '../../test-support/browsers/chromium-fixture.ts';
import { readSnippet } from '../../test-support/snippet.mjs';

export const JOB = readSnippet('README.md', 'checkMail');

/** Opens the job's page in two tabs, and waits for the second to take over from the first. */
export async function expectFailover(url: string): Promise<void> {
  const browser = await launchHeadless();
  onTestFinished(() => browser.close());
  const context = await browser.newContext();
  await context.route('**/api/mail', (route) => route.fulfill({ json: [] }));

  const [first, second] = [await context.newPage(), await context.newPage()];
  await Promise.all([first.waitForRequest('**/api/mail'), first.goto(url)]);
  await Promise.all([
    second.waitForRequest('**/api/mail'),
    second.goto(url).then(() => first.close()),
  ]);
}
