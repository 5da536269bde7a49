// Tests the scenarios themselves: they must notice a fault, and must not notice a tuned constant.
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { compileFunction } from 'node:vm';
import { build } from 'esbuild';
import { expect, test } from 'vitest';
import type { playScenario } from '../../../../test-support/fault-schedules/scenario.ts';
import { applyEdits, type Edit } from '../../../../test-support/source-edits.ts';

const CORE = path.join(import.meta.dirname, '../..');
const read = (name: string) => readFileSync(path.join(CORE, 'scenarios', name), 'utf8');
/** Multiplies the number that follows `prefix`, whatever it currently is. */
const scale = (file: string, prefix: string, factor: number): Edit => [
  file,
  prefix,
  `${prefix}${factor} * `,
];

test('no scenario notices a slightly longer ping timeout', async () => {
  const play = await buildPlayer(
    scale('mesh/machine/links/pings.ts', 'const RTT_INITIAL_MS = ', 1.04),
  );
  for (const name of readdirSync(path.join(CORE, 'scenarios')))
    expect(await play(read(name)), name).toBe(read(name));
});

test('a trace shows a skipped epoch', async () => {
  const play = await buildPlayer([
    'mesh/machine/election/by-rank/by-rank.ts',
    'claim(view.epochSeen + 1',
    'claim(view.epochSeen + 2',
  ]);
  expect(await play(read('leader-leaves.txt'))).toContain('change nobody -> n2 epoch=4');
});

test.each<[fault: string, scenario: string, edit: Edit]>([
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
])('an assertion fails with %s', async (_fault, name, edit) => {
  const play = await buildPlayer(edit);
  await expect(play(read(name))).rejects.toThrow(/^assert .*: it took \d+ ms/);
});

async function buildPlayer(edit: Edit): Promise<typeof playScenario> {
  const { outputFiles } = await build({
    entryPoints: [path.join(CORE, '../../test-support/fault-schedules/scenario.ts')],
    bundle: true,
    write: false,
    platform: 'node',
    format: 'cjs',
    plugins: [applyEdits(path.join(CORE, 'src/engines'), [edit])],
  });
  const module = { exports: {} as { playScenario: typeof playScenario } };
  compileFunction(outputFiles[0]?.text ?? '', ['module'])(module);
  return module.exports.playScenario;
}
