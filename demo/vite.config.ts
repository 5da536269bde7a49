import { fileURLToPath } from 'node:url';
import { defaultClientConditions, defineConfig } from 'vite';
import { listing } from './listing.ts';
import { navigation, PAGES } from './navigation.ts';

const here = (file: string) => fileURLToPath(new URL(file, import.meta.url));

// `--mode hosted` builds the pages for a static host, as the folder `demo/` of the documentation.
export default defineConfig(({ command, mode }) => {
  const isHosted = mode === 'hosted';

  const conditions = [...defaultClientConditions];
  // The dev server uses the packages' sources. The build uses their published output.
  if (command === 'serve') conditions.push('doyen-source');
  // This selects the implementation of `#site` in package.json.
  if (isHosted) conditions.push('hosted');

  return {
    base: isHosted ? './' : '/',
    // The pages refer to this as `%DOCS_URL%`.
    define: { 'import.meta.env.DOCS_URL': JSON.stringify(isHosted ? '../' : './docs/') },
    plugins: [navigation({ isHosted }), listing()],
    resolve: { conditions },
    // It loads its Wasm file by a relative URL, which pre-bundling would break.
    optimizeDeps: { exclude: ['@sqlite.org/sqlite-wasm'] },
    // Firefox before 114 runs a module worker as a classic script.
    worker: { format: 'iife' },
    build: {
      target: 'es2022',
      rolldownOptions: {
        // React Flow's "use client" means nothing without server rendering.
        checks: { moduleLevelDirective: false },
        input: [...Object.keys(PAGES), 'board-guest.html', 'editor-frame.html'].map(here),
      },
    },
  };
});
