import { defineConfig, type Plugin, type TestUserConfig } from 'vitest/config';
import { PROJECTS } from './scripts/suites.mjs';
import { SCHEDULES } from './test-support/fault-schedules/schedule-count.ts';

/** These projects test the built packages, so they do not inherit the settings below. */
const END_TO_END = ['examples', 'pack'];
const SERIAL = { maxWorkers: 1, isolate: false, testTimeout: 120_000, hookTimeout: 120_000 };

const OVERRIDES: Record<string, TestUserConfig> = {
  // More workers than a small machine has cores, because many tests wait for sockets and processes.
  unit: { maxWorkers: 3 },
  // A process per file, so that native WebRTC threads cannot block a later file.
  'real-time': { maxWorkers: 3, isolate: true },
  isolated: { maxWorkers: 1, setupFiles: ['packages/yjs/test/setup.ts'] },
  fuzz: { testTimeout: 60_000 * SCHEDULES },
  // The socket examples wait through their outages together.
  examples: { ...SERIAL, maxConcurrency: 16 },
  pack: SERIAL,
};

/**
 * Redirects imports of the core's sources to its build, which Node loads natively. Vitest turns every use of an
 * import into a getter call, which slows simulations considerably. `npm test` enables this after building.
 */
const builtCore: Plugin = {
  name: 'built-core',
  enforce: 'pre',
  async resolveId(source, importer, options) {
    const found = await this.resolve(source, importer, options);
    const id = found?.id.replace(/(\/packages\/core)\/src\/(.+)\.ts$/, '$1/dist/$2.js');
    return found && id ? { ...found, id } : found;
  },
};

export default defineConfig({
  plugins: process.env['DOYEN_BUILT'] ? [builtCore] : [],
  // This export condition resolves workspace packages to their sources.
  resolve: { conditions: ['doyen-source'] },
  ssr: { resolve: { conditions: ['doyen-source'] } },
  test: {
    // Native WebRTC for Node crashes in worker threads; child processes are safe.
    pool: 'forks',
    maxWorkers: 2,
    // Reloading the sources for each file would take as long as most tests.
    isolate: false,
    // Generous, because these only guard against hangs and shared machines can be slow.
    testTimeout: 60_000,
    hookTimeout: 60_000,
    unstubGlobals: true,
    // Many tests provoke faults without listening for them.
    onConsoleLog: (log) => !log.startsWith('[doyen] '),
    server: { deps: { external: [/\/packages\/core\/dist\//] } },
    // Simulations allocate many short-lived objects.
    execArgv: ['--min-semi-space-size=16'],
    coverage: {
      include: ['packages/*/src/**/*.ts'],
      reporter: ['text-summary', 'html'],
      reportOnFailure: true,
    },
    projects: PROJECTS.map(({ name, include }, index) => ({
      ...(!END_TO_END.includes(name) && { extends: true }),
      test: {
        name,
        include,
        exclude: [
          '**/node_modules/**',
          '.*/**',
          ...PROJECTS.slice(index + 1).flatMap((later) => later.include),
        ],
        sequence: { groupOrder: index + 1 },
        ...OVERRIDES[name],
      },
    })),
  },
});
