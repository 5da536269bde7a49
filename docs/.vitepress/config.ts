import { defineConfig } from 'vitepress';

export default defineConfig({
  title: 'Doyen',
  base: process.env['DOCS_BASE'] || '/',
  cacheDir: '.cache/vite',
  ignoreDeadLinks: true,
  vite: { worker: { format: 'es' }, build: { target: 'es2022' } },
});
