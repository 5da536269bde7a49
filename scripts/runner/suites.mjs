// Defines the test suites for both `npm test` and vitest.config.ts. Loads before dependencies are
// installed.
import { availableParallelism } from 'node:os';
import { etcd, etcdctl } from '../../test-support/brokers/etcd.mjs';
import { nats } from '../../test-support/brokers/nats.mjs';
import { nginx } from '../../test-support/brokers/nginx.mjs';
import { postgres } from '../../test-support/brokers/postgres.mjs';
import { redis } from '../../test-support/brokers/redis.mjs';
import { chromium, firefox, webkit, xvfb } from '../../test-support/browsers/programs.mjs';
import {
  canCreateNamespaces,
  coturn,
  iproute2,
  nftables,
  python,
} from '../../test-support/network/programs.mjs';

/**
 * @typedef {object} Suite
 * @property {string} name
 * @property {string} [folder] A glob for the folders whose tests it runs, in addition to the files
 * that have its name as a suffix.
 * @property {string[]} [script] A package script and its arguments. Other suites are Vitest
 * projects.
 * @property {'quick' | 'extra'} [tier] Quick suites run without arguments. Extra suites do not test
 * the product, so `--all` leaves them to `--extra`.
 * @property {boolean} [isRealTime] Its tests wait for real timers, sockets or browsers, so it must
 * not compete with simulations.
 * @property {boolean} [isRandomized] `DOYEN_SCHEDULES` multiplies its work.
 * @property {boolean} [readsEverything] Any file can change its result, so `--resume` must not work
 * out its inputs from its tests. That is assumed of every script.
 * @property {number} [workers] How many test files it runs at a time. Defaults to one.
 * @property {number} [cores] How many cores it needs, in steps of a half. Defaults to `workers`,
 * which is too many for tests that mostly wait.
 * @property {import('../../test-support/programs/program.mjs').Program[]} [programs]
 * @property {boolean} [needsRoot]
 * @property {string[]} [filters] Limits a run to the files with these paths. Set by plan.mjs.
 */

const CORES = availableParallelism();

/**
 * Runs before every other suite.
 *
 * @type {Suite}
 */
export const BUILD = { name: 'types', script: ['typecheck'] };

/**
 * Suites start in this order, so the long ones come first. docs/internals/TESTING.md says what each
 * one covers.
 *
 * @type {Suite[]}
 */
export const SUITES = [
  { name: 'sim', workers: CORES, isRandomized: true },
  { name: 'unit', tier: 'quick', workers: CORES },
  {
    name: 'isolated',
    folder: 'packages/{react,webrtc,yjs}',
    tier: 'quick',
    workers: CORES,
  },
  { name: 'meta', tier: 'extra', workers: CORES, isRandomized: true },
  { name: 'pack', folder: 'scripts/pack', readsEverything: true, programs: [chromium] },
  { name: 'repository', folder: '{docs,scripts}/test', readsEverything: true },
  { name: 'fuzz', folder: '**/fuzz', isRandomized: true },
  { name: 'yjs-sim', isRandomized: true },
  { name: 'model-check', readsEverything: true },
  { name: 'snippets', script: ['docs:snippets'] },
  { name: 'api', script: ['api:check'] },
  { name: 'unused', script: ['lint:unused'] },
  { name: 'imports', script: ['lint:imports'] },
  { name: 'lint', script: ['lint'], tier: 'quick' },

  ...realTime([
    { name: 'examples', folder: 'examples', programs: [chromium, redis, postgres, nginx] },
    { name: 'browser', folder: '**/browser', workers: 2, cores: 1.5, programs: [chromium] },
    { name: 'demo', script: ['test:demo'], programs: [chromium] },
    { name: 'cross-browser', workers: 2, cores: 1.5, programs: [chromium, firefox, webkit, xvfb] },
    { name: 'runtimes', cores: 0.5 },
    { name: 'postgres', folder: '**/postgres', programs: [postgres, nginx] },
    { name: 'nat', programs: [chromium, coturn, iproute2, nftables], needsRoot: true },
    { name: 'real-time', workers: 3, cores: 1 },
    { name: 'docs', script: ['test:docs'], programs: [chromium] },
    { name: 'brokers', cores: 0.5, programs: [redis, nats] },
    { name: 'io', workers: 2, cores: 1 },
    { name: 'native', folder: '**/native', cores: 0.5 },
    { name: 'browser-core', tier: 'quick', programs: [chromium] },
    // Postgres takes nearly three times as long to initialize beside other browsers.
    { name: 'pglite', folder: 'examples/pglite', cores: Infinity, programs: [chromium] },
    { name: 'controls', tier: 'extra', workers: 2, programs: [chromium] },
    {
      name: 'bench',
      script: ['bench', '--', '--smoke'],
      tier: 'extra',
      // It mixes simulations with deadlines, so it runs alone.
      cores: Infinity,
      programs: [
        chromium,
        redis,
        nats,
        postgres,
        etcd,
        etcdctl,
        ...(canCreateNamespaces ? [iproute2, python] : []),
      ],
    },
  ]),
];

/** @param {Suite[]} suites */
function realTime(suites) {
  return suites.map((suite) => ({ ...suite, isRealTime: true }));
}
