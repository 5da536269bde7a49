import path from 'node:path';
import { defineConfig } from 'vitepress';
import { checkLinks } from '../tools/check-links.mjs';
import { markdown } from './markdown.ts';
import { nav, sidebar } from './navigation.ts';
import { search } from './search.ts';

const base = path.posix.join('/', process.env['DOCS_BASE'] ?? '', '/');

const NO_DEMO = 'This preview has no demo. Run "npm start", or "npm run docs:build" for both.';

export default defineConfig({
  title: 'Doyen',
  description: 'Leader election for browser tabs, devices and edge workers.',
  base,
  head: [['link', { rel: 'icon', type: 'image/svg+xml', href: `${base}logo.svg` }]],
  cacheDir: '.cache/vite',
  srcExclude: ['test-results/**'],
  metaChunk: true,
  // Replaced by the stricter check below.
  ignoreDeadLinks: true,
  buildEnd: ({ outDir }) => checkLinks(outDir, base),
  markdown,
  themeConfig: {
    logo: { src: '/logo.svg', alt: '' },
    nav,
    sidebar,
    outline: [2, 3],
    search: { provider: 'local', options: search },
    footer: { message: 'Released under the MIT License.' },
  },
  vite: {
    plugins: [
      {
        name: 'absent-demo',
        configureServer({ middlewares }) {
          middlewares.use(`${base}demo`, (_request, response) => {
            response.writeHead(404, { 'content-type': 'text/plain' }).end(NO_DEMO);
          });
        },
      },
    ],
    // Otherwise, the dev server finds the worker's dependencies late and reloads the page.
    optimizeDeps: { entries: ['.vitepress/home/member-worker.ts'] },
    // Firefox before 114 runs a module worker as a classic script.
    worker: { format: 'iife', rollupOptions: { output: { inlineDynamicImports: true } } },
    // The largest chunk is the search index, which loads on demand.
    build: { target: 'es2022', chunkSizeWarningLimit: 2_000 },
  },
});
