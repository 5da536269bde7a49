// The guides' samples for a room in Svelte, in Vue and under hot reloading.
import { readFileSync } from 'node:fs';
import { fakeTabs } from '@doyen/core/testing';
import { build, transform } from 'esbuild';
import { JSDOM } from 'jsdom';
import { compile } from 'svelte/compiler';
import { expect, onTestFinished, test } from 'vitest';
import { compileScript, parse } from 'vue/compiler-sfc';
import { readSnippet } from '../../../test-support/snippet.mjs';
import { createSecret, defineRoom, joinRoom } from '../src/index.ts';

const EVENTUALLY = { timeout: 10_000 };
const server = 'ws://127.0.0.1:8787/rooms';
const withoutModules = (source: string) => source.replace(/^import .*|^export /gm, '');

const guide = readFileSync(new URL('../../../docs/guide/frameworks.md', import.meta.url), 'utf8');
const component = (language: string) => guide.split(`\`\`\`${language}\n`)[2].split('```')[0];

const definition = withoutModules(readSnippet('docs/guide/room-server.md', '// cinema.js'));
const watch = withoutModules(readSnippet('docs/guide/frameworks.md', '// watch-cinema.js'));
const { cinema, watchCinema } = new Function(
  ...['defineRoom', 'joinRoom'],
  `${definition} ${watch} return { cinema, watchCinema };`,
)(defineRoom, joinRoom);

const FRAMEWORKS = {
  Svelte: () => `${compile(component('svelte'), { name: 'Cinema' }).js.code}
    import { createClassComponent } from 'svelte/legacy';
    const app = createClassComponent({ component: Cinema, target: document.body, props: { secret: first } });
    window.enter = (secret) => app.$set({ secret });
    window.unmount = () => app.$destroy();`,
  Vue: () => {
    const options = { id: 'cinema', inlineTemplate: true, genDefaultAs: 'Cinema' };
    return `${compileScript(parse(component('vue')).descriptor, options).content}
      import { createApp, h, ref } from 'vue';
      const secret = ref(first);
      const app = createApp(() => h(Cinema, { secret: secret.value }));
      app.mount(document.body);
      window.enter = (next) => (secret.value = next);
      window.unmount = () => app.unmount();`;
  },
};

test.each(Object.entries(FRAMEWORKS))(
  "the guide's room in %s renders, calls, changes rooms and leaves",
  async (_, source) => {
    const { outputFiles } = await build({
      stdin: { contents: source(), resolveDir: import.meta.dirname },
      bundle: true,
      write: false,
      external: ['./watch-cinema.js'],
      define: { 'process.env.NODE_ENV': '"production"' },
    });
    onTestFinished(fakeTabs().close);
    const [first, second] = [createSecret(), createSecret()];
    const bobIn = (secret) => joinRoom({ ...cinema, cluster: 'cinema', secret, server });
    const [bob, otherBob] = [await bobIn(first), await bobIn(second)];
    await bob.actions.buy('B2');

    const { window } = new JSDOM('', { runScripts: 'outside-only' });
    onTestFinished(() => window.close());
    Object.assign(window, { first, require: () => ({ watchCinema }) });
    window.eval(outputFiles[0].text);
    const text = (selector) =>
      expect.poll(() => window.document.querySelector(selector)?.textContent, EVENTUALLY);
    const counts = () => expect.poll(() => [bob.online.length, otherBob.online.length], EVENTUALLY);
    const buy = () => window.document.querySelector('button').click();

    await text('output').toBe('Sold: B2');
    buy();
    await text('output').toBe('Sold: B2, A1');
    buy();
    await text('p').toBe('Seat taken');

    window.enter(second);
    await counts().toEqual([1, 2]);
    await text('output').toBe('Sold: ');
    await text('p').toBe('');

    window.enter('truncated');
    await text('p').toMatch(/secret/);
    window.enter(first);
    await counts().toEqual([2, 1]);
    window.unmount();
    await counts().toEqual([1, 1]);
  },
);

test("the guide's hot reload keeps the room through a broken edit, and runs the edited action", async () => {
  onTestFinished(fakeTabs().close);
  const secret = createSecret();
  const hot = { data: {} };
  async function load(step: number, cluster = 'cluster') {
    const source = withoutModules(readSnippet('docs/guide/lifecycle.md', '// room.ts'))
      .replace('import.meta.hot', 'hot')
      .replace('cluster:', `${cluster}:`)
      .replace('+= 1', `+= ${step}`);
    const { code } = await transform(source, { loader: 'ts' });
    const run = new Function('hot', 'joinRoom', 'secretFromUrl', `${code}; return joining;`);
    return run(hot, joinRoom, () => secret);
  }

  const room = await load(1);
  await room.actions.add();
  expect(room.value.count).toBe(1);
  await expect(load(5, 'misspelled')).rejects.toThrow('misspelled');
  expect(await load(10)).toBe(room);
  await room.actions.add();
  expect(room.value.count).toBe(11);
});
