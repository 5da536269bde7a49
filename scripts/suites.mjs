// Defines the test suites for both `npm test` and vitest.config.ts. Loads before dependencies are installed.
import { nats } from '../test-support/brokers/nats.mjs';
import { redis } from '../test-support/brokers/redis.mjs';
import { chromium, firefox, webkit, xvfb } from './browsers.mjs';
import { canCreateNamespaces, coturn, iproute2, nftables, python } from './network-programs.mjs';
import { findMissing } from './program.mjs';

/**
 * @typedef {object} Suite
 * @property {string} name
 * @property {string} description
 * @property {boolean} [isDefault] Runs without `--all`, provided that its programs are installed.
 * @property {import('./program.mjs').Program[]} [programs]
 * @property {boolean} [needsRoot]
 * @property {string[]} [include] The files of a Vitest project.
 * @property {string[]} [script] A package script and its arguments, for any other suite.
 */

/**
 * A test file belongs to the last project that matches it. The first project matches every file, so a new or
 * renamed test always runs.
 *
 * @type {(Suite & { include: string[] })[]}
 */
export const PROJECTS = [
  {
    name: 'unit',
    description: 'unit and simulator tests',
    isDefault: true,
    include: ['**/*.test.ts'],
  },
  {
    // The Yjs tests replace the clock before libraries capture it, and hub-evicted re-imports other test files.
    name: 'isolated',
    description: 'unit tests that need their own module cache',
    isDefault: true,
    include: ['packages/yjs/test/**/*.test.ts', 'packages/signaling/test/**/hub-evicted.test.ts'],
  },
  {
    name: 'simulations',
    description: 'random fault schedules, large clusters and long replicated() runs',
    include: [
      'packages/core/test/service/random/*.test.ts',
      'packages/core/test/jobs/{jobs,random}.test.ts',
      'packages/core/test/sim/{random-faults-*,regressions}.test.ts',
      'packages/core/test/rules/{forgotten,large-clusters,storms}.test.ts',
      'packages/core/test/replicated/{copies-limits,costs,durability,limits,log}.test.ts',
      'scripts/test/sim.test.ts',
    ],
  },
  {
    name: 'real-time',
    description: 'tests that wait for real timeouts, processes or the disk',
    include: [
      'packages/core/test/store/{file-journal,file-process}.test.ts',
      'packages/core/test/replicated/{file-copies,file-store}.test.ts',
      'packages/core/test/service/websocket.test.ts',
      'packages/signaling/test/hosts/{durable-room,node}.test.ts',
      'packages/webrtc/test/{links,repair}.test.ts',
      'packages/yjs/test/hocuspocus.test.ts',
    ],
  },
  {
    name: 'browser',
    description: 'the remaining Chromium tests: storage, WebRTC, Yjs and React',
    programs: [chromium],
    include: ['packages/*/test/**/browser/**/*.test.ts'],
  },
  {
    name: 'browser-core',
    description: 'election, failover and services in Chromium tabs',
    isDefault: true,
    programs: [chromium],
    include: [
      'packages/core/test/service/browser/tabs.test.ts',
      'packages/core/test/tabs/browser/contract.test.ts',
    ],
  },
  {
    name: 'cross-browser',
    description: 'Chromium, Firefox and WebKit, on Linux',
    programs: [chromium, firefox, webkit, xvfb],
    include: [
      'packages/core/test/tabs/browser/election/election.test.ts',
      'packages/core/test/replicated/browser/tabs/durability.test.ts',
      'packages/webrtc/test/browser/firefox.test.ts',
      'packages/webrtc/test/browser/copies/copies.test.ts',
      'packages/core/test/shared/browser/shared-worker.test.ts',
      'packages/core/test/shared/browser/worker/worker.test.ts',
      'packages/core/test/shared/browser/storage/engines.test.ts',
    ],
  },
  {
    name: 'nat',
    description: 'WebRTC through NATs and TURN, as root on Linux',
    programs: [chromium, coturn, iproute2, nftables],
    needsRoot: true,
    include: ['packages/webrtc/test/browser/nat.test.ts', 'packages/webrtc/test/turn.test.ts'],
  },
  {
    name: 'redis',
    description: 'fencing and signaling with Redis',
    programs: [redis],
    include: [
      'packages/core/test/fence/redis-fence.test.ts',
      'packages/signaling/test/hosts/redis.test.ts',
      'packages/signaling/test/cluster/silent-redis.test.ts',
      'packages/signaling/test/process.test.ts',
    ],
  },
  {
    name: 'nats',
    description: 'signaling with NATS',
    programs: [nats],
    include: ['packages/signaling/test/hosts/nats.test.ts'],
  },
  {
    name: 'broker-failures',
    description: 'signaling during Redis and NATS outages',
    programs: [redis, nats],
    include: ['packages/signaling/test/cluster/failures.test.ts'],
  },
  {
    name: 'model-check',
    description: 'exhaustive state search of the quorum election',
    include: ['packages/core/test/checker/{checker,relevance}.test.ts'],
  },
  {
    name: 'replication',
    description: 'random schedules, mutants, slow links and lost devices of replicated()',
    include: ['packages/core/test/replicated/{schedules,mutants,slow-links,stalls}.test.ts'],
  },
  {
    name: 'fuzz',
    description: 'mutated messages for the mesh, the signaling hub and private rooms',
    include: ['**/fuzz/*.test.ts'],
  },
  {
    name: 'runtimes',
    description: 'Bun, Deno and workerd',
    include: [
      'packages/core/test/runtimes/*.test.ts',
      'packages/signaling/test/hosts/workerd.test.ts',
    ],
  },
  {
    name: 'examples',
    description: 'the examples, end to end',
    programs: [chromium, redis],
    include: ['examples/**/*.test.ts'],
  },
  {
    name: 'docs-tools',
    description: 'the checks for snippets, links and error codes',
    include: ['docs/test/*.test.ts'],
  },
  {
    name: 'pack',
    description: 'the tarballs, installed into a blank project',
    programs: [chromium],
    include: ['scripts/pack/*.test.ts'],
  },
];

/** @type {Suite[]} */
export const SUITES = [
  { name: 'lint', description: 'formatting and lint rules', isDefault: true, script: ['lint'] },
  { name: 'imports', description: 'import rules', isDefault: true, script: ['lint:imports'] },
  { name: 'unused', description: 'dead code', isDefault: true, script: ['lint:unused'] },
  { name: 'api', description: 'API reports', isDefault: true, script: ['api:check'] },
  ...PROJECTS,
  {
    name: 'snippets',
    description: 'types of the code in guides and READMEs',
    script: ['docs:snippets'],
  },
  {
    name: 'demo',
    description: 'the demo, end to end',
    programs: [chromium],
    script: ['test:demo'],
  },
  {
    name: 'docs',
    description: 'the documentation site, end to end',
    programs: [chromium],
    script: ['test:docs'],
  },
  {
    name: 'bench',
    description: 'a smoke run of each benchmark (connect only as root)',
    programs: [chromium, redis, nats, ...(canCreateNamespaces ? [iproute2, python] : [])],
    script: ['bench', '--', '--smoke'],
  },
];

/**
 * Decides which suites run. A suite with unmet requirements is `blocked`, which is a failure, if it was requested
 * by name or with `all`. Otherwise it is `omitted`.
 *
 * @param {Suite[]} suites
 * @param {{ all?: boolean, names?: string[] }} selection
 */
export async function plan(suites, { all = false, names = [] }) {
  const known = suites.map(({ name }) => name);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown)
    throw new RangeError(`unknown suite "${unknown}". Choose from: ${known.join(', ')}.`);

  const isExplicit = all || names.length > 0;
  const selected = suites.filter((suite) =>
    isExplicit ? all || names.includes(suite.name) : suite.isDefault,
  );
  const missing = await findMissing(programsOf(selected));
  const runnable = [];
  const blocked = [];
  const omitted = [];
  for (const suite of suites) {
    const { name, description } = suite;
    const reason = unmetRequirements(suite, missing).join(' ');
    if (!selected.includes(suite)) omitted.push({ name, reason: description });
    else if (!reason) runnable.push(suite);
    else if (isExplicit) blocked.push({ name, reason });
    else omitted.push({ name, reason });
  }
  return { runnable, blocked, omitted };
}

/** @param {Suite[]} suites */
export function programsOf(suites) {
  return [...new Set(suites.flatMap(({ programs = [] }) => programs))];
}

function unmetRequirements({ programs = [], needsRoot }, missing) {
  const advice = programs
    .filter((program) => missing.includes(program))
    .map((program) => program.advice);
  if (needsRoot && !canCreateNamespaces)
    advice.push('Run it as root on Linux: it creates network namespaces.');
  return advice;
}
