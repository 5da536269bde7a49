import { transform } from 'esbuild';
import type { Page } from 'playwright-core';
import { describe, expect, it, onTestFinished } from 'vitest';
import {
  EVENTUALLY,
  setUpChromium,
} from '../../../../../test-support/browsers/chromium-fixture.ts';
import { readSnippet } from '../../../../../test-support/snippet.mjs';
import { SyncServer } from '../servers.ts';
import { setUpOffices } from './office.ts';

describe('five tabs', () => {
  const start = setUpOffices('hocuspocus');

  it('Y34: need one socket for four documents', async () => {
    const office = await start('tabs');
    for (const [at, room] of ['a', 'b', 'c', 'd', 'a'].entries())
      await (await office.open(`tab ${at}`, { room })).write(String(at));
    await office.settle();
    expect([office.server.sockets.length, office.server.connectionCount]).toEqual([1, 1]);
  });
});

describe('React', () => {
  const openTab = setUpChromium(new URL('react-app.ts', import.meta.url));

  it("Y30: the guide's snippet and Hocuspocus's hooks survive a failover", async () => {
    const server = await SyncServer.start('hocuspocus');
    onTestFinished(() => server.close());
    const text = (await server.document('board')).getText('text');
    const source = readSnippet('docs/guide/yjs.md', 'HocuspocusProviderWebsocket')
      .replace(/^import .*$/gm, '')
      .replace('ws://localhost:1234', server.url);
    const { code } = await transform(`{ ${source} mount(websocketProvider) }`, { loader: 'ts' });
    const shows = (tab: Page, label: string) =>
      expect.poll(() => tab.getByRole('button').textContent(), EVENTUALLY).toBe(label);
    const [first, second] = [await openTab(), await openTab()];
    for (const [at, tab] of [first, second].entries()) {
      await tab.addScriptTag({ content: code });
      await shows(tab, `connected synced ${at + 1}`);
    }
    expect(server.sockets).toHaveLength(1);
    await first.close();
    await second.getByRole('button').click();
    await expect.poll(() => text.toString(), EVENTUALLY).toBe('a');
    await shows(second, 'connected synced 1');
  });
});
