import { defineConfig } from 'vitest/config';

// Separate from the unit tests, because these start many processes and use the built packages.
export default defineConfig({
  test: {
    root: new URL('.', import.meta.url).pathname,
    include: ['*/test/*.test.ts'],
    pool: 'forks',
    fileParallelism: false,
    isolate: false,
    testTimeout: 120_000,
    hookTimeout: 120_000,
  },
});
