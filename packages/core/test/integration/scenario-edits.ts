import path from 'node:path';
import { applyEdits, type Edit } from '../../../../test-support/source-edits.ts';

/** Returns the bundler's plugin for an edit. Throws if it no longer matches the source. */
export const editEngines = (edit: Edit) =>
  applyEdits(path.join(import.meta.dirname, '../../src/engines'), [edit]);

/** Multiplies the number that follows `prefix`, whatever it currently is. */
const scale = (file: string, prefix: string, factor: number): Edit => [
  file,
  prefix,
  `${prefix}${factor} * `,
];

export const LONGER_PING_TIMEOUT = scale(
  'mesh/machine/links/pings.ts',
  'const RTT_INITIAL_MS = ',
  1.04,
);

export const SKIPPED_EPOCH: Edit = [
  'mesh/machine/election/by-rank/by-rank.ts',
  'claim(view.epochSeen + 1',
  'claim(view.epochSeen + 2',
];

export const WRONG_TIMINGS: [fault: string, scenario: string, edit: Edit][] = [
  [
    'a doubled suspicion window',
    'two-part-and-meet.txt',
    scale('mesh/options.ts', '    suspicionMs: ', 2),
  ],
  [
    'a halved suspicion window',
    'two-part-and-meet.txt',
    scale('mesh/options.ts', '    suspicionMs: ', 0.5),
  ],
  [
    'a halved sticky window',
    'quorum-restart-silence.txt',
    scale('mesh/quorum.ts', 'const { stickyMs = ', 0.5),
  ],
  [
    'a halved hang timeout',
    'tabs-leader-hangs.txt',
    scale('tabs/options.ts', 'const DEFAULT_HANG_TIMEOUT_MS = ', 0.5),
  ],
];
