// Runs the guide's blocks for y-websocket, Svelte and Vue as they are printed.

import { readFileSync } from 'node:fs';
import { build } from 'esbuild';
import { compile } from 'svelte/compiler';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { compileScript, parse } from 'vue/compiler-sfc';
import { DiskProfiles } from '../../../test-support/browsers/disk-profiles.ts';
import { PATIENTLY } from '../../common/tabs.ts';
import { Deployment } from './deployment.ts';

const guide = readFileSync(new URL('../../../docs/guide/documents.md', import.meta.url), 'utf8');
const block = (language: string) => guide.split(`\`\`\`${language}\n`)[1].split('```')[0];
const poll = <Value>(read: () => Value) => expect.poll(read, PATIENTLY);

const profiles = new DiskProfiles();
afterAll(() => profiles.close());

const fromSvelte = (source: string) => compile(source, {}).js.code;
const fromVue = (source: string) =>
  compileScript(parse(source).descriptor, { id: 'test', inlineTemplate: true }).content;

/** Each `Editor` stands for one that stays bound to its first document, as Tiptap's does. */
const FRAMEWORKS = {
  Svelte: {
    './Note': fromSvelte(block('svelte')),
    './Editor.svelte': fromSvelte(
      `<script>let { note } = $props(); globalThis.doc = note.doc;</script><hr>`,
    ),
    './main': `import { mount } from 'svelte';
      import { SvelteMap } from 'svelte/reactivity';
      import Note from './Note';
      const state = new SvelteMap([['name', 'first']]);
      globalThis.show = (name) => state.set('name', name);
      mount(Note, { target: document.body, props: { user: 'Ada', get name() { return state.get('name'); } } });`,
  },
  Vue: {
    './Note': fromVue(block('vue')),
    './Editor.vue': fromVue(
      `<script setup>const props = defineProps(['note']); globalThis.doc = props.note.doc;</script>
      <template><hr></template>`,
    ),
    './main': `import { createApp, h, ref } from 'vue';
      import Note from './Note';
      const name = ref('first');
      globalThis.show = (next) => (name.value = next);
      createApp(() => h(Note, { user: 'Ada', name: name.value })).mount(document.body);`,
  },
};

async function bundle(modules: Record<string, string>): Promise<string> {
  const resolveDir = import.meta.dirname;
  const contents =
    "import './main'; import { notesOf } from './notes.ts'; globalThis.notes = notesOf('Ada');";
  const { outputFiles } = await build({
    stdin: { contents, resolveDir },
    bundle: true,
    write: false,
    format: 'esm',
    conditions: ['doyen-source'],
    plugins: [
      {
        name: 'guide',
        setup(plugin) {
          plugin.onResolve({ filter: /^\.\/(main|Note|Editor\.\w+|notes\.ts)$/ }, ({ path }) => ({
            path,
            namespace: 'guide',
          }));
          plugin.onResolve({ filter: /keep-open/ }, () => ({
            path: `${resolveDir}/../keep-open.ts`,
          }));
          plugin.onLoad({ filter: /./, namespace: 'guide' }, ({ path }) => ({
            contents: modules[path],
            resolveDir,
          }));
        },
      },
    ],
  });
  return outputFiles[0].text;
}

/** Serves the page from the printed y-websocket server. */
async function serve(modules: Record<string, string>): Promise<Deployment> {
  const server = await Deployment.start('y-websocket-server.ts');
  onTestFinished(() => server.close());

  const notes = readFileSync(new URL('../y-websocket.ts', import.meta.url), 'utf8').replace(
    'wss://example.com',
    server.origin.replace('http', 'ws'),
  );
  await server.publish({
    'index.html': '<!doctype html><body><script type="module" src="/page.js"></script>',
    'page.js': await bundle({ ...modules, './notes.ts': notes }),
  });
  return server;
}

it.each(Object.entries(FRAMEWORKS))('%s follows a document on y-websocket', async (_, modules) => {
  const server = await serve(modules);
  const url = server.origin;
  const tab = await profiles.newPage();
  onTestFinished(() => tab.context().close());
  const errors: Error[] = [];
  tab.on('pageerror', (error) => errors.push(error));
  const logIn = async (user: string) => (await tab.request.post(`${url}/sessions/${user}`)).json();
  const status = () => tab.textContent('p');
  const editors = () => tab.locator('hr').count();

  await logIn('Bob');
  await tab.goto(url);
  await poll(status).toBe('refused');
  expect(await editors()).toBe(0);
  await tab.evaluate(() => {
    const { doc } = notes.open('first');
    doc.getText().insert(0, 'Milk');
    doc.destroy();
  });
  await poll(editors).toBe(1);
  const { token } = await logIn('Ada');
  await poll(status).toBe('synced');
  expect(server.stored('Ada', 'first').getText().toString()).toBe('Milk');

  const headers = { authorization: `Bearer ${token}` };
  await fetch(`${url}/api/notes/was%20deleted%3F?user=Ada`, { method: 'DELETE', headers });
  await tab.evaluate(() => show('was deleted?'));
  await poll(status).toBe('refused');
  expect([await editors(), await tab.evaluate(() => doc.isDestroyed)]).toEqual([0, true]);
  const refusal = await tab.evaluate(() => notes.getSnapshot().refusalOf('was deleted?'));
  expect(refusal).toEqual({ kind: 'denied', reason: 'deleted', closeCode: 4403 });

  await tab.evaluate(() => show('first'));
  await poll(editors).toBe(1);
  await tab.evaluate(() => notes.remove('first'));
  await poll(status).toBe('not-downloaded');
  expect(await editors()).toBe(0);
  await tab.evaluate(() => notes.keepOffline({ first: 1 }));
  await poll(editors).toBe(1);
  await tab.evaluate(() => notes.forget());
  await poll(editors).toBe(0);
  await tab.evaluate(() => notes.reopen());
  await poll(() => tab.evaluate(() => !doc.isDestroyed && doc.getText().toString())).toBe('Milk');
  expect(errors).toEqual([]);
});
