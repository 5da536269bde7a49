// Checks where the WebSocket guide says to keep a token. Tabs run in separate processes, so a
// message can overtake a write to `localStorage` or `document.cookie`.
import type { Page } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { Tabs } from '../common/tabs.ts';
import { Deployment } from './deployment.ts';

const STORES = {
  'a cookie that the server sets': `
    const save = (token) => fetch('/api/login?' + token);
    const load = () => document.cookie.split('=')[1];`,
  IndexedDB: `
    const opening = indexedDB.open('login');
    opening.onupgradeneeded = () => opening.result.createObjectStore('tokens');
    await new Promise((resolve) => (opening.onsuccess = resolve));
    const run = (mode, work) => new Promise((resolve) => {
      const transaction = opening.result.transaction('tokens', mode);
      const request = work(transaction.objectStore('tokens'));
      transaction.oncomplete = () => resolve(request.result);
    });
    const save = (token) => run('readwrite', (tokens) => tokens.put(token, 0));
    const load = () => run('readonly', (tokens) => tokens.get(0));`,
};

it.each(Object.entries(STORES))("the leader reads a follower's token from %s", async (_, store) => {
  const site = await Deployment.open({
    html: '<body>',
    script: `
      import { shared } from '@doyen/core/shared';
      ${store}
      const chat = shared('chat', async () => {
        const token = await load();
        return { token: () => token };
      })('ada');
      chat.subscribe(({ status }) => (document.body.dataset.status = status));
      globalThis.logIn = async (token) => {
        await save(token);
        chat.reopen({ force: true });
        return chat.api.token();
      };`,
    createBackend: () => ({
      handle({ url = '' }, response) {
        response.writeHead(204, { 'set-cookie': `token=${url.split('?')[1]}; Path=/` }).end();
      },
    }),
  });
  const tabs = await Tabs.launch(site.url);
  onTestFinished(async () => {
    await tabs.close();
    await site.close();
  });
  const [, follower] = (await tabs.open(2)) as [Page, Page];

  for (let token = 0; token < 100; token += 1) {
    expect(await follower.evaluate(`logIn('${token}')`)).toBe(`${token}`);
  }
});
