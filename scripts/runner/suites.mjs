// Defines the test suites for both `npm test` and vitest.config.ts. Loads before dependencies are
// installed.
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
 * @property {string} description
 * @property {number} seconds How long it usually takes in `.ci/run` on two cores. Its time limit
 * follows from this.
 * @property {boolean} [isRealTime] Its tests wait for real timers, sockets or browsers, so it must
 * not compete with simulations.
 * @property {boolean} [isRandomized] `DOYEN_SCHEDULES` multiplies its work.
 * @property {number} [workers] How many processes it keeps busy. Defaults to one.
 * @property {boolean} [isDefault] Runs without `--all`, provided that its programs are installed.
 * @property {import('../../test-support/programs/program.mjs').Program[]} [programs]
 * @property {boolean} [needsRoot]
 * @property {number} [minNode] The oldest major version of Node that it runs on. On an older one,
 * `--all` omits it.
 * @property {string[]} [include] The files of a Vitest project.
 * @property {string[]} [folders] Limits a run to the files in these folders. Set by plan.mjs.
 * @property {string[]} [script] A package script and its arguments, for any other suite.
 */

/**
 * A test file belongs to the last project that matches it. The first project matches every file, so
 * a new or renamed test always runs.
 *
 * @type {(Suite & { include: string[] })[]}
 */
export const PROJECTS = [
  {
    name: 'unit',
    description: 'unit and simulator tests',
    seconds: 160,
    workers: 2,
    isDefault: true,
    include: ['**/*.test.ts'],
  },
  {
    // The Yjs tests replace the clock before libraries capture it, hub-evicted re-imports other
    // test files, the bundler is a native addon, and the type checker needs a lot of memory.
    // The feed's tests report cleared site data, which shared() remembers for the whole process.
    name: 'isolated',
    description: 'unit tests that need a process of their own',
    seconds: 110,
    isRandomized: true,
    isDefault: true,
    include: [
      'packages/core/test/shared/feed/feed.test.ts',
      'packages/yjs/test/**/*.test.ts',
      'packages/signaling/test/**/hub-evicted.test.ts',
      'scripts/test/{browser-support,bundle-size,lazy-imports}.test.ts',
    ],
  },
  {
    name: 'simulations',
    description: 'random fault schedules, large clusters and long replicated() runs',
    seconds: 300,
    workers: 2,
    isRandomized: true,
    include: [
      'packages/core/test/service/random/*.test.ts',
      'packages/core/test/jobs/{blocking,jobs,random}.test.ts',
      'packages/core/test/machine/{ballot-codec,random-lies}.test.ts',
      'packages/core/test/node/handover.test.ts',
      'packages/core/test/quorum/{candidacy,lost-voters}.test.ts',
      'packages/core/test/sim/{random-faults*,regressions,scenario-mutants}.test.ts',
      'packages/core/test/rules/{busy-work,forgotten,large-clusters,storms}.test.ts',
      'packages/room/test/replicated/{bad-packets,copies-limits,costs,durability,forks,game-guide}.test.ts',
      'packages/room/test/replicated/{forget-all,limits,log,long-offline,network,outages,server,versions}.test.ts',
      'packages/room/test/replicated/{handover,server-load}.test.ts',
      'packages/core/test/service/{forged,merge}.test.ts',
      'packages/core/test/shared/{events-failover,random-events}.test.ts',
      'packages/core/test/shared/feed/{failover,random}.test.ts',
      'packages/signaling/test/hub-properties.test.ts',
      'scripts/test/sim.test.ts',
    ],
  },
  {
    name: 'io',
    description: 'quick tests with real timers, sockets and processes',
    seconds: 110,
    workers: 2,
    isRealTime: true,
    isDefault: true,
    include: [
      'demo/test/sync-server.test.ts',
      'packages/core/test/conformance/platform.test.ts',
      'packages/core/test/fence/{guard,http-fence}.test.ts',
      'packages/{core,room}/test/formats/{names,stored}.test.ts',
      'packages/core/test/jobs/page.test.ts',
      'packages/core/test/node/{import,system-platform}.test.ts',
      'packages/core/test/shared/frameworks.test.ts',
      'packages/core/test/store/file-{race,store}.test.ts',
      'packages/core/test/tabs/{contract,links,node-locks,secret,threads,without-locks}.test.ts',
      'packages/core/test/testing/{faults,faulty-nodes}.test.ts',
      'packages/core/test/transport/{combine,guide,memory}.test.ts',
      'packages/core/test/websocket/*.test.ts',
      'packages/react/test/**/*.test.ts',
      'packages/room/test/{,node/}*.test.ts',
      'packages/signaling/test/{connections,metrics,node,options,permission,restart}.test.ts',
      'packages/webrtc/test/{,native/}*.test.ts',
      'scripts/test/{ci,command}.test.ts',
    ],
  },
  {
    name: 'real-time',
    description: 'slow tests with real timers, sockets and processes',
    seconds: 100,
    // They mostly wait.
    workers: 3,
    isRealTime: true,
    include: [
      'packages/core/test/store/{file-journal,file-process}.test.ts',
      'packages/room/test/replicated/{file-copies,file-store}.test.ts',
      'packages/core/test/service/websocket.test.ts',
      'packages/room/test/access/access.test.ts',
      'packages/signaling/test/hosts/{durable-room,node}.test.ts',
      'packages/webrtc/test/native/{links,repair}.test.ts',
      'scripts/test/run-suite.test.ts',
    ],
  },
  {
    name: 'browser',
    description: 'the remaining Chromium tests: storage, WebRTC, rooms, Yjs and React',
    seconds: 725,
    workers: 2,
    isRealTime: true,
    programs: [chromium],
    include: ['packages/*/test/**/browser/**/*.test.ts'],
  },
  {
    name: 'browser-core',
    description: 'election, failover and services in Chromium tabs',
    seconds: 55,
    isRealTime: true,
    isDefault: true,
    programs: [chromium],
    include: [
      'packages/core/test/service/browser/tabs.test.ts',
      'packages/core/test/tabs/browser/contract.test.ts',
    ],
  },
  {
    name: 'hocuspocus-4',
    description: 'the shared Yjs socket with Hocuspocus 4, in Chromium',
    seconds: 170,
    isRealTime: true,
    programs: [chromium],
    minNode: 22,
    include: ['packages/yjs/test/socket/browser/hocuspocus-4*.test.ts'],
  },
  {
    name: 'cross-browser',
    description: 'Chromium, Firefox and WebKit, on Linux',
    seconds: 590,
    workers: 2,
    isRealTime: true,
    programs: [chromium, firefox, webkit, xvfb],
    include: [
      'packages/core/test/tabs/browser/election/election.test.ts',
      'packages/room/test/replicated/browser/tabs/durability.test.ts',
      'packages/webrtc/test/browser/firefox.test.ts',
      'packages/room/test/browser/copies/copies.test.ts',
      'packages/room/test/browser/invitation/router.test.ts',
      'packages/core/test/shared/browser/feed/feed.test.ts',
      'packages/core/test/shared/browser/shared-worker.test.ts',
      'packages/core/test/shared/browser/worker/worker.test.ts',
      'packages/core/test/shared/browser/storage/engines.test.ts',
    ],
  },
  {
    name: 'nat',
    description: 'WebRTC through NATs and TURN, as root on Linux',
    seconds: 190,
    isRealTime: true,
    programs: [chromium, coturn, iproute2, nftables],
    needsRoot: true,
    include: [
      'packages/signaling/test/coturn.test.ts',
      'packages/room/test/browser/{deaf-host,deployment}.test.ts',
      'packages/webrtc/test/browser/nat.test.ts',
      'packages/webrtc/test/native/turn.test.ts',
    ],
  },
  {
    name: 'redis',
    description: 'fencing and signaling with Redis',
    seconds: 130,
    isRealTime: true,
    programs: [redis],
    include: [
      'packages/core/test/fence/redis-fence.test.ts',
      'packages/signaling/test/hosts/redis.test.ts',
      'packages/signaling/test/cluster/silent-redis.test.ts',
      'packages/signaling/test/process.test.ts',
      'packages/room/test/access/access-redis.test.ts',
    ],
  },
  {
    name: 'folder',
    description: "every rule of a room's server, on Node with a folder",
    seconds: 150,
    isRealTime: true,
    include: ['packages/room/test/node/folder-suite.test.ts'],
  },
  {
    name: 'postgres',
    description: 'rooms in PostgreSQL, with several instances, and behind nginx',
    seconds: 275,
    isRealTime: true,
    programs: [postgres, nginx],
    include: ['packages/room/test/postgres/*.test.ts'],
  },
  {
    name: 'nats',
    description: 'signaling with NATS',
    seconds: 25,
    isRealTime: true,
    programs: [nats],
    include: ['packages/signaling/test/hosts/nats.test.ts'],
  },
  {
    name: 'broker-failures',
    description: 'signaling during Redis and NATS outages',
    seconds: 60,
    isRealTime: true,
    programs: [redis, nats],
    include: ['packages/signaling/test/cluster/failures.test.ts'],
  },
  {
    name: 'model-check',
    description: 'exhaustive state search of the quorum election',
    seconds: 70,
    include: ['packages/core/test/checker/{checker,relevance}.test.ts'],
  },
  {
    name: 'replication',
    description: 'random schedules, mutants, crowds, slow links and lost devices of replicated()',
    seconds: 270,
    workers: 2,
    isRandomized: true,
    include: [
      'packages/room/test/replicated/{crowds,schedules,mutants,slow-links,stalls,weeks}.test.ts',
      'packages/room/test/presence/{crowds,server-crowds}.test.ts',
    ],
  },
  {
    name: 'fuzz',
    description:
      "mutated messages for the mesh, a room's server, the signaling hub and private rooms",
    seconds: 55,
    isRandomized: true,
    include: ['**/fuzz/*.test.ts'],
  },
  {
    name: 'runtimes',
    description: 'Bun, Deno and workerd',
    seconds: 300,
    isRealTime: true,
    include: [
      'packages/core/test/runtimes/*.test.ts',
      'packages/signaling/test/hosts/workerd.test.ts',
      'packages/room/test/access/access-workerd.test.ts',
      'packages/room/test/cloudflare/*.test.ts',
      'packages/webrtc/test/replicas/*.test.ts',
    ],
  },
  {
    name: 'examples',
    description: 'the examples, end to end',
    seconds: 1080,
    isRealTime: true,
    programs: [chromium, redis, postgres],
    include: ['examples/**/*.test.ts'],
  },
  {
    name: 'pglite',
    description: 'the PGlite example, end to end',
    seconds: 75,
    isRealTime: true,
    programs: [chromium],
    // Postgres takes nearly three times as long to initialize beside other browsers.
    workers: Infinity,
    include: ['examples/pglite/**/*.test.ts'],
  },
  {
    name: 'docs-tools',
    description: 'the checks for snippets, links and error codes',
    seconds: 35,
    include: ['docs/test/*.test.ts'],
  },
  {
    name: 'pack',
    description: 'the tarballs, installed into a blank project',
    seconds: 110,
    programs: [chromium],
    include: ['scripts/pack/*.test.ts'],
  },
];

/**
 * Runs before every other suite.
 *
 * @type {Suite}
 */
export const BUILD = {
  name: 'types',
  description: 'the build',
  seconds: 15,
  script: ['typecheck'],
};

/** @type {Suite[]} */
export const SUITES = [
  {
    name: 'lint',
    description: 'formatting and lint rules',
    seconds: 5,
    isDefault: true,
    script: ['lint'],
  },
  {
    name: 'imports',
    description: 'import rules',
    seconds: 8,
    isDefault: true,
    script: ['lint:imports'],
  },
  {
    name: 'unused',
    description: 'dead code',
    seconds: 12,
    isDefault: true,
    script: ['lint:unused'],
  },
  { name: 'api', description: 'API reports', seconds: 15, isDefault: true, script: ['api:check'] },
  ...PROJECTS,
  {
    name: 'snippets',
    description: 'types of the code in guides and READMEs',
    seconds: 20,
    script: ['docs:snippets'],
  },
  {
    name: 'demo',
    description: 'the demo, end to end',
    seconds: 500,
    isRealTime: true,
    programs: [chromium],
    // Eight tabs need most of a core just to stay connected. With less, they evict each other.
    workers: Infinity,
    script: ['test:demo'],
  },
  {
    name: 'docs',
    description: 'the documentation site, end to end',
    seconds: 140,
    isRealTime: true,
    programs: [chromium],
    // Building the site takes a core of its own.
    workers: 2,
    script: ['test:docs'],
  },
  {
    name: 'bench',
    description: 'a smoke run of each benchmark (connect and networks only as root)',
    seconds: 340,
    isRealTime: true,
    programs: [
      chromium,
      redis,
      nats,
      postgres,
      etcd,
      etcdctl,
      ...(canCreateNamespaces ? [coturn, iproute2, nftables, python] : []),
    ],
    // It mixes simulations with deadlines, so it runs alone.
    workers: Infinity,
    script: ['bench', '--', '--smoke'],
  },
];
