import { defineConfig, type Plugin } from 'vitest/config';

const IN_BROWSERS = ['packages/*/test/**/browser/**/*.test.ts'];
/** These start Redis or NATS. */
const WITH_SERVERS = [
  'packages/core/test/fence/redis-fence.test.ts',
  'packages/signaling/test/hosts/{nats,redis}.test.ts',
  'packages/signaling/test/cluster/failures.test.ts',
  'packages/signaling/test/process.test.ts',
];
/**
 * These share a process apart from all others: the labs of Yjs change the platform's clock before any library
 * keeps it to itself, and one file runs the tests of two others again, with another hub.
 */
const WITH_OWN_MODULES = [
  'packages/yjs/test/**/*.test.ts',
  'packages/signaling/test/hub-evicted.test.ts',
];

/**
 * Lets Node itself load the built core in place of its sources. Under Vitest each use of an import is a call of a
 * getter, which makes simulations much slower. `npm test` asks for this, as it has just built the core.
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
  // Tests run the sources: the packages' exports name them under this condition.
  resolve: { conditions: ['doyen-source'] },
  ssr: { resolve: { conditions: ['doyen-source'] } },
  test: {
    // Native WebRTC for Node crashes in worker threads; child processes are safe.
    pool: 'forks',
    // On two cores, too: many tests wait for sockets and processes.
    maxWorkers: 3,
    // Loading the sources anew for each file would take as long as most tests do.
    isolate: false,
    // A guard against hanging, not a measure: shared machines are slow at times.
    testTimeout: 60_000,
    hookTimeout: 60_000,
    unstubGlobals: true,
    // Many tests provoke faults without listening for them.
    onConsoleLog: (log) => !log.startsWith('[doyen] '),
    server: { deps: { external: [/\/packages\/core\/dist\//] } },
    // Simulations make much garbage that dies young.
    execArgv: ['--min-semi-space-size=16'],
    projects: [
      {
        extends: true,
        test: {
          name: 'unit',
          include: [
            'packages/*/test/**/*.test.ts',
            'scripts/test/**/*.test.ts',
            'demo/test/**/*.test.ts',
            'bench/**/test/**/*.test.ts',
          ],
          exclude: ['**/node_modules/**', ...IN_BROWSERS, ...WITH_SERVERS, ...WITH_OWN_MODULES],
        },
      },
      {
        extends: true,
        test: {
          name: 'isolated',
          include: WITH_OWN_MODULES,
          exclude: IN_BROWSERS,
          setupFiles: ['packages/yjs/test/setup.ts'],
          maxWorkers: 1,
          sequence: { groupOrder: 2 },
        },
      },
      {
        extends: true,
        test: { name: 'servers', include: WITH_SERVERS },
      },
      {
        extends: true,
        test: {
          name: 'browser',
          include: IN_BROWSERS,
          // More of them only slow each other down.
          maxWorkers: 2,
          sequence: { groupOrder: 1 },
        },
      },
    ],
  },
});
