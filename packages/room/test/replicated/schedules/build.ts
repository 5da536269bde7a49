// Builds variants of `replicated()` by editing its source, so that the product needs no test hooks.
import { createRequire } from 'node:module';
import path from 'node:path';
import { compileFunction } from 'node:vm';
import { build, type Plugin } from 'esbuild';
import { applyEdits, type Edit } from '../../../../../test-support/source-edits.ts';
import type { replicated } from '../../../src/replicated/index.ts';

export interface Build {
  readonly replicated: typeof replicated;
  /** Can be changed at any time. */
  readonly limits: Limits;
  /** The instances that have left a history before they had fetched all of its log. */
  readonly partialLogs: Set<string>;
}

/** Replaces bounds that a short schedule of a few members would never reach. */
export interface Limits {
  /** The records in the caller table. If this is finite, callers are retired one at a time. */
  records: number;
  retiredGroups: number;
  /** The calls in one chunk of the log. */
  chunkCalls: number;
  logChunks: number;
  /** Larger messages travel in parts, and larger inputs ahead of their step. */
  wholeBytes: number;
}

/** @param edits - Their files are under `src/replicated`. */
export async function buildReplicated(edits: readonly Edit[] = []): Promise<Build> {
  const { outputFiles } = await build({
    entryPoints: [path.join(SOURCE, 'index.ts')],
    bundle: true,
    write: false,
    platform: 'node',
    format: 'cjs',
    conditions: ['doyen-source'],
    define: { 'process.env.NODE_ENV': '"production"' },
    plugins: [editReplicated(edits)],
  });
  const module = { exports: {} as Pick<Build, 'replicated'> };
  const limits = {
    records: Infinity,
    retiredGroups: Infinity,
    chunkCalls: 64,
    logChunks: Infinity,
    wholeBytes: Infinity,
  };
  const partialLogs = new Set<string>();
  const parameters = ['module', 'require', 'testLimits', 'partialLogs'];
  const load = compileFunction(outputFiles[0]?.text ?? '', parameters);
  load(module, createRequire(SOURCE), limits, partialLogs);
  return { replicated: module.exports.replicated, limits, partialLogs };
}

/** Returns the bundler's plugin for these edits. Throws if one no longer matches the source. */
export function editReplicated(edits: readonly Edit[]): Plugin {
  return applyEdits(SOURCE, [...ADJUSTABLE_LIMITS, REPORT_PARTIAL_LOGS, ...edits]);
}

const SOURCE = path.join(import.meta.dirname, '../../../src/replicated');
const ADJUSTABLE_LIMITS: readonly Edit[] = [
  [
    'protocol/modes/mode.ts',
    '> MAX_WHOLE_MESSAGE_BYTES',
    '> Math.min(MAX_WHOLE_MESSAGE_BYTES, testLimits.wholeBytes)',
  ],
  [
    'protocol/callers.ts',
    '> MAX_CALLER_RECORDS',
    '> Math.min(MAX_CALLER_RECORDS, testLimits.records)',
  ],
  ['protocol/callers.ts', '(0, GROUP_SIZE)', '(0, testLimits.records < Infinity ? 1 : GROUP_SIZE)'],
  ['protocol/callers.ts', '> MAX_RETIRED_GROUPS', '> testLimits.retiredGroups'],
  ['protocol/log.ts', '>= CHUNK_CALLS || sizeOf(chunk) >= CHUNK_BYTES', '>= testLimits.chunkCalls'],
  [
    'protocol/log.ts',
    'last - MAX_LOG_CHUNKS',
    'last - Math.min(MAX_LOG_CHUNKS, testLimits.logChunks)',
  ],
];
const REPORT_PARTIAL_LOGS: Edit = [
  'protocol/client/backlog.ts',
  'backlog: readonly Chunk[] = []): void {',
  `backlog: readonly Chunk[] = []): void {
    const { first, last, chunks } = former.log;
    if (Object.keys(chunks).length <= last - Math.max(first, 1)) partialLogs.add(this.#env.self);`,
];
