// Tests the scenarios themselves: they must notice a fault, and must not notice a tuned constant.
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { compileFunction } from 'node:vm';
import { build } from 'esbuild';
import { expect, test } from 'vitest';
import type { playScenario } from '../../../../test-support/fault-schedules/scenario.ts';
import type { Edit } from '../../../../test-support/source-edits.ts';
import {
  editEngines,
  LONGER_PING_TIMEOUT,
  SKIPPED_EPOCH,
  WRONG_TIMINGS,
} from './scenario-edits.ts';

const CORE = path.join(import.meta.dirname, '../..');
const read = (name: string) => readFileSync(path.join(CORE, 'scenarios', name), 'utf8');

test('no scenario notices a slightly longer ping timeout', async () => {
  const play = await buildPlayer(LONGER_PING_TIMEOUT);
  for (const name of readdirSync(path.join(CORE, 'scenarios')))
    expect(await play(read(name)), name).toBe(read(name));
});

test('a trace shows a skipped epoch', async () => {
  const play = await buildPlayer(SKIPPED_EPOCH);
  expect(await play(read('leader-leaves.txt'))).toContain('change nobody -> n2 epoch=4');
});

test.each(WRONG_TIMINGS)('an assertion fails with %s', async (_fault, name, edit) => {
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
    plugins: [editEngines(edit)],
  });
  const module = { exports: {} as { playScenario: typeof playScenario } };
  compileFunction(outputFiles[0]?.text ?? '', ['module'])(module);
  return module.exports.playScenario;
}
