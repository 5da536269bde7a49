import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vite';
import { listing } from './listing.ts';
import { navigation, PAGES } from './navigation.ts';

const here = (file: string) => fileURLToPath(new URL(file, import.meta.url));

export default defineConfig(({ command }) => ({
  plugins: [navigation(), listing()],
  // The dev server uses the packages' sources. The build uses their published output.
  resolve:
    command === 'serve'
      ? { conditions: ['doyen-source', 'module', 'browser', 'development|production'] }
      : {},
  // It loads its Wasm file by a relative URL, which pre-bundling would break.
  optimizeDeps: { exclude: ['@sqlite.org/sqlite-wasm'] },
  // Doyen uses dynamic imports, which require module workers.
  worker: { format: 'es' },
  build: {
    target: 'es2022',
    rolldownOptions: {
      // React Flow's "use client" means nothing without server rendering.
      checks: { moduleLevelDirective: false },
      input: [...Object.keys(PAGES), 'board-guest.html', 'editor-frame.html'].map(here),
    },
  },
}));
