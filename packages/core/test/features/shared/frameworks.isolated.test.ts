import { readFileSync } from 'node:fs';
import { build } from 'esbuild';
import { JSDOM } from 'jsdom';
import { compile } from 'svelte/compiler';
import { expect, onTestFinished, test } from 'vitest';
import { compileScript, parse } from 'vue/compiler-sfc';
import { shared } from '../../../src/features/shared/index.ts';
import { fakeTabs } from '../../../src/testing/index.ts';

const guide = readFileSync(
  new URL('../../../../../docs/guide/frameworks.md', import.meta.url),
  'utf8',
);
const snippet = (language: string) => guide.split(`\`\`\`${language}\n`)[1]?.split('```')[0] ?? '';

const FRAMEWORKS = {
  Svelte: () => `${compile(snippet('svelte'), { name: 'Price' }).js.code}
    import { mount, unmount } from 'svelte';
    const app = mount(Price, { target: document.body });
    window.unmount = () => unmount(app);`,
  Vue: () => {
    const options = { id: 'price', inlineTemplate: true, genDefaultAs: 'Price' };
    return `${compileScript(parse(snippet('vue')).descriptor, options).content}
      import { createApp } from 'vue';
      const app = createApp(Price);
      app.mount(document.body);
      window.unmount = () => app.unmount();`;
  },
};
const EVENTUALLY = { timeout: 10_000 };

const price = shared(
  'framework-price',
  ({ previous, publish }) => {
    publish(previous + 10);
    return { buy: (amount: number) => publish(100 + amount) };
  },
  { keyed: false, initial: 0, idleTimeoutMs: 10 },
);

test.each(Object.entries(FRAMEWORKS))(
  'the documented %s component renders, calls, fails over and unsubscribes',
  async (_, source) => {
    const { outputFiles } = await build({
      stdin: { contents: source(), resolveDir: import.meta.dirname },
      bundle: true,
      write: false,
      external: ['./price.ts'],
      define: { 'process.env.NODE_ENV': '"production"' },
    });
    const tabs = fakeTabs();
    onTestFinished(tabs.close);
    const other = tabs.open();
    await other.use(price);
    const { window } = new JSDOM('', { runScripts: 'outside-only' });
    onTestFinished(() => window.close());
    Object.assign(window, { require: () => ({ price }) });
    window.eval(outputFiles[0]?.text ?? '');
    const shows = (text: string) =>
      expect.poll(() => window.document.body.textContent, EVENTUALLY).toBe(text);

    await shows('Buy at 10');
    window.document.querySelector('button')?.click();
    await shows('Buy at 101');
    other.crash();
    await shows('Buy at 111');
    window.eval('unmount()');
    await expect
      .poll(() => price.getSnapshot() === price.getServerSnapshot(), EVENTUALLY)
      .toBe(true);
  },
);
