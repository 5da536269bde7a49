import { EventEmitter, once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from '@playwright/test';
import { DocsOnDemand } from '../../demo/docs-on-demand.mjs';

for (const [outcome, heading] of [
  ['done', 'Limits'],
  ['error', 'could not be built'],
] as const) {
  test(`the demo builds the site once, on demand, and shows the outcome: ${outcome}`, async ({
    page,
  }) => {
    // The global setup has already produced the files.
    const build = new EventEmitter();
    const docs = new DocsOnDemand(async (signal) => {
      await once(build, 'done', { signal });
    });
    const server = createServer(
      (request, response) => docs.handle(request, response) || response.end(),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    try {
      await page.goto(origin);
      expect(build.listenerCount('done')).toBe(0);
      await page.goto(`${origin}/docs/reference/LIMITS.html`);
      await page.reload();
      await expect(page.locator('h1')).toContainText('Building');
      expect(build.listenerCount('done')).toBe(1);
      build.emit(outcome, new Error('a deliberately failed build'));
      await expect(page.locator('h1')).toContainText(heading);
    } finally {
      server.close().closeAllConnections();
      await docs.close();
    }
  });
}
