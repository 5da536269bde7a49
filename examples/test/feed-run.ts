import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Browser, Page } from 'playwright-core';
import { expect, onTestFinished } from 'vitest';
import { PATIENTLY, Tabs } from '../common/tabs.ts';
import { Deployment } from './deployment.ts';
import { SOCKET_EXAMPLES, type SocketExample } from './socket-examples.ts';

/** Takes one request. It either responds, or calls `next` to let the example's server do so. */
export type Interceptor = (
  request: IncomingMessage,
  response: ServerResponse,
  next: () => void,
) => void;

/** Deploys a recipe that loads a snapshot and then follows a cursor, until the test ends. */
export async function startFeed(browser: Browser, folder: string) {
  const example = SOCKET_EXAMPLES.find(({ name }) => name.endsWith(`/${folder}`)) as SocketExample;
  const interceptors = { snapshots: [] as Interceptor[], streams: [] as Interceptor[] };

  const server = await Deployment.open({
    html: example.html,
    script: `${example.script}
      import { watchMessages } from '../${folder}/feed.ts';
      globalThis.watchMessages = watchMessages;`,
    createBackend(room) {
      const { handle } = example.createBackend(room);
      return {
        handle(request, response) {
          const kind = request.url?.includes('snapshot') ? 'snapshots' : 'streams';
          const intercept = interceptors[kind].shift();
          if (intercept) intercept(request, response, () => handle(request, response));
          else handle(request, response);
        },
      };
    },
  });
  const tabs = await Tabs.inside(browser, server.url);
  onTestFinished(async () => {
    await tabs.close();
    await server.close();
  });

  /** Posts a message, and waits until each page lists exactly what has been posted. */
  async function expectInSync(pages: Page[]): Promise<void> {
    server.post();
    for (const page of pages) {
      const list = () => page.locator('li').allTextContents();
      await expect.poll(list, PATIENTLY).toEqual(server.posted);
    }
  }

  /** Posts steadily during `action`, and until the pages that it returns show a later message. */
  async function withTraffic(action: () => Promise<Page[]>): Promise<void> {
    const traffic = setInterval(() => server.post(), 50);
    onTestFinished(() => clearInterval(traffic));

    const pages = await action();
    const next = String(server.posted.length + 1);
    for (const page of pages) await page.getByText(next, { exact: true }).waitFor();

    clearInterval(traffic);
    await expectInSync(pages);
  }

  return { server, tabs, interceptors, expectInSync, withTraffic };
}
