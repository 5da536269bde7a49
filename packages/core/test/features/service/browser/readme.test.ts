import { build, type Plugin } from 'esbuild';
import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import {
  EVENTUALLY,
  setUpChromium,
  setUpSignaling,
} from '../../../../../../test-support/browsers/chromium-fixture.ts';
import { repeatIf } from '../../../../../../test-support/repeats.ts';
import { readSnippet } from '../../../../../../test-support/snippet.mjs';
import type { DoyenNode } from '../../../../src/index.ts';
import type { App } from './readme-app.ts';

declare const app: App;
declare const node: DoyenNode;

const GUIDE = 'docs/guide/services.md';

/** Resolves imports to the page's copy of the library, so that snippets can share a node. */
const pageModules: Plugin = {
  name: 'page-modules',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^@doyen\// }, ({ path }) => ({ path, namespace: 'page' }));
    onLoad({ filter: /./, namespace: 'page' }, ({ path }) => ({
      contents: `module.exports = app.modules['${path}'];`,
    }));
  },
};

/** Runs a snippet as a module and returns the page's output so far. */
async function run(tab: Page, contents: string): Promise<unknown[]> {
  const { outputFiles } = await build({
    stdin: { contents, loader: 'ts' },
    bundle: true,
    write: false,
    format: 'esm',
    plugins: [pageModules],
  });
  await tab.evaluate((code) => app.run(code), outputFiles[0]?.text ?? '');
  return tab.evaluate(() => app.output);
}

/** Prepends the `join()` that a snippet takes from the surrounding text. */
function withNode(snippet: string): string {
  return `await app.join({ cluster: 'orders' });\n${snippet}`;
}

/** Makes a snippet wait for its stream, which does end in these tests. */
const awaitStream = (snippet: string) => snippet.replace(/^(show\w+\(\)).*/m, 'await $1;');

const FEED = `
const feed = state(node, 'feed', { items: [] as string[] });
feed.subscribe((value) => show(value)); // in every tab
void node.leadership.lead((term) => feed.set(term, { items: ['a'] })); // on the leader
await feed.ready(); // feed.value is now the cluster's value rather than the placeholder
show(feed.value);
`;

const showsFeed = (tab: Page) =>
  expect.poll(() => tab.evaluate(() => app.output.at(-1)), EVENTUALLY).toEqual({ items: ['a'] });

const openTab = setUpChromium(new URL('readme-app.ts', import.meta.url));

describe.each(['tabs', 'WebRTC with latency'])('the services guide over %s', (platform) => {
  const signalingUrl = setUpSignaling();

  async function open(device: string): Promise<Page> {
    if (platform === 'tabs') return openTab();
    const tab = await openTab(device);
    await tab.evaluate((url) => app.enableWebRtc(url), signalingUrl());
    return tab;
  }

  it('L1: both members call the same counter', repeatIf(platform !== 'tabs'), async () => {
    const snippet = readSnippet(GUIDE, "service(node, 'counter'");
    const [first, second] = [await open('a'), await open('b')];
    expect(await run(first, snippet)).toEqual([1]);
    expect(await run(second, snippet)).toEqual([2]);
  });

  it(
    'L3, L7: both members insert a row and stream the changes',
    repeatIf(platform !== 'tabs'),
    async () => {
      const snippet = withNode(awaitStream(readSnippet(GUIDE, 'insertOnce')));
      const [first, second] = [await open('a'), await open('b')];
      expect(await run(first, snippet)).toEqual([{ id: 7 }]);
      expect(await run(second, snippet)).toEqual([{ id: 7 }, { id: 7 }]);
    },
  );

  it(
    'L13: both members commit a transaction on the leader',
    repeatIf(platform !== 'tabs'),
    async () => {
      const snippet = withNode(readSnippet(GUIDE, "service(node, 'bank'"));
      const [first, second] = [await open('a'), await open('b')];
      for (const tab of [first, second]) await run(tab, snippet);
      const once = ['committed 2', 'rolled back 0'];
      await expect
        .poll(() => first.evaluate(() => app.output), EVENTUALLY)
        .toEqual([...once, ...once]);
    },
  );

  it('L12: a stream resumes from its cursor when the leader leaves', async () => {
    const define = withNode(`globalThis.log = service(node, 'log', () => ({
      async *read({ after }) {
        yield { id: after + 1 };
        if (after === 0) await new Promise(() => {});
      },
    }));
    await node.leadership.waitForLeader();`);
    const [first, second] = [await open('a'), await open('b')];
    for (const tab of [first, second]) await run(tab, define);
    const output = run(second, awaitStream(readSnippet(GUIDE, 'log.read(')));
    await expect.poll(() => second.evaluate(() => app.output), EVENTUALLY).toHaveLength(1);
    await first.evaluate(() => node.leave());
    expect(await output).toEqual([{ id: 1 }, { id: 2 }]);
  });

  it('L9: the feed can be set before any follower has confirmed the new leader', async () => {
    const snippet = FEED;
    const [follower, leader] = [await open('a'), await open('b')];
    await run(follower, `await app.join({ cluster: 'orders', candidate: false });`);
    await Promise.all([run(follower, snippet), run(leader, withNode(snippet))]);
    for (const tab of [leader, follower]) await showsFeed(tab);
  });

  it('L9: the feed reaches members that start together, and one that joins after a failover', async () => {
    const snippet = withNode(FEED);
    const tabs = [await open('a'), await open('b'), await open('c')];
    await Promise.all(tabs.map((tab) => run(tab, snippet)));
    for (const tab of tabs) await showsFeed(tab);
    const roles = await Promise.all(tabs.map((tab) => tab.evaluate(() => node.leadership.isSelf)));
    await tabs[roles.indexOf(true)]?.evaluate(() => node.leave());
    const late = await open('d');
    await run(late, snippet);
    await showsFeed(late);
    await expect.poll(() => late.evaluate(() => node.members.length), EVENTUALLY).toBe(3);
  });
});
