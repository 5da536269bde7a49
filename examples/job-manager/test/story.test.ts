import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { command } from '../../../test-support/programs/command.mjs';
import { repeatIf } from '../../../test-support/repeats.ts';

const start = fileURLToPath(new URL('../start.mjs', import.meta.url));
const README = readFileSync(new URL('../README.md', import.meta.url), 'utf8');

// These runs mostly wait for the failure detector, so they can be concurrent.
describe.concurrent.each([
  { keeper: 'a file behind HTTP', options: [], denials: 1 },
  { keeper: 'Redis', options: ['--redis'], denials: 0 },
])('the job manager, with its checkpoints in $keeper', ({ options, denials }) => {
  it(
    'X2: a partitioned manager’s late write is rejected, and its successor neither loses nor repeats a step',
    repeatIf(options.includes('--redis')),
    async () => {
      const { code, output } = await runStory(options);
      expect(code, output).toBe(0);

      const steps = matches(output, /^step (\d+), epoch (\d+)$/);
      expect(steps.map(([, step]) => Number(step))).toEqual(STEPS);
      const epochs = steps.map(([, , epoch]) => Number(epoch));
      expect(epochs).toEqual([...epochs].sort((a, b) => a - b));

      const [old, epoch] = matches(output, /^step 8, epoch (\d+)$/)[0] ?? [];
      const [next, newer] =
        matches(output, /^is the job manager, epoch (\d+): resumes after step 8$/)[0] ?? [];
      expect(next).not.toBe(old);
      expect(Number(newer)).toBeGreaterThan(Number(epoch));
      const plot = [
        `${old} step 8, epoch ${epoch}`,
        `network delays a write from ${old} to the store`,
        `network is partitioned between ${old} and `,
        `${old} is no longer the job manager, epoch ${epoch}: `,
        `${next} is the job manager, epoch ${newer}: resumes after step 8`,
        `${next} step 9, epoch ${newer}`,
        `network delivers the late write from ${old}`,
        `${old} fails to write step 9, epoch ${epoch}: stale, the fence is at epoch `,
        `network is restored between ${old} and `,
        `${old} follows `,
      ];
      expect(inOrder(linesOf(output), plot)).toEqual(plot);

      const highestEpoch = matches(output, /^fails to write .* at epoch (\d+)$/)[0]?.[1];
      const answers = matches(output, /^answers 412 Precondition Failed, Doyen-Fence-High: (\d+)$/);
      expect(answers).toEqual(Array(denials).fill(['store', highestEpoch]));
      expect(output).toMatch(/^Steps {4}24 written of 24: 1–8 by /m);

      // Anything else, such as a stack trace, would look like a crash.
      const [story = ''] = output.split('\n\nSteps');
      expect(story.split('\n').filter((line) => linesOf(line).length === 0)).toEqual([]);
      const transcript = linesOf(README).filter((line) => denials > 0 || !line.startsWith('store'));
      expect(transcript.length).toBeGreaterThanOrEqual(plot.length);
      expect(linesOf(story).map(shapeOf)).toEqual(expect.arrayContaining(transcript.map(shapeOf)));
    },
  );
});

describe.concurrent('the job manager', () => {
  it('X2: without a fence, the late write repeats a step', async () => {
    const { code, output } = await runStory(['--unfenced']);
    expect(code, output).toBe(1);
    expect(output).toContain('Check failed: step 9 was repeated');
  });
});

const STEPS = Array.from({ length: 24 }, (_, index) => index + 1);

/** Runs the example and asserts that it leaves no temporary files. */
async function runStory(options: readonly string[]) {
  const scratch = mkdtempSync(path.join(tmpdir(), 'doyen-example-'));
  const ended = await command(process.execPath, [start, ...options], {
    // Allows for the build plus the story's own 60 s timeout.
    limitMs: 110_000,
    quiet: true,
    env: { TMPDIR: scratch },
  });
  expect(readdirSync(scratch)).toEqual([]);
  rmSync(scratch, { recursive: true });
  return ended;
}

/** Returns the log lines without timestamps. */
function linesOf(output: string): string[] {
  const lines = output.split('\n').map((line) => /^ *[\d.]+ s {2}(\w+) +(.*)$/.exec(line));
  return lines.flatMap((line) => (line ? [`${line[1]} ${line[2]}`] : []));
}

/** Hides what varies between runs: names, numbers, and the reason why a term has ended. */
function shapeOf(line: string): string {
  return line.replaceAll(/\b(ada|bob|eve|\d+)\b/g, '_').replace(/: [\w-]+$/, '');
}

/** Returns the process name and capture groups of each matching line. */
function matches(output: string, pattern: RegExp): string[][] {
  return linesOf(output).flatMap((line) => {
    const [name = '', ...words] = line.split(' ');
    const match = pattern.exec(words.join(' '));
    return match ? [[name, ...match.slice(1)]] : [];
  });
}

/** Returns the prefixes that occur in `lines` in the given order. */
function inOrder(lines: readonly string[], beginnings: readonly string[]): string[] {
  let from = 0;
  return beginnings.filter((beginning) => {
    const at = lines.findIndex((line, index) => index >= from && line.startsWith(beginning));
    if (at >= 0) from = at + 1;
    return at >= 0;
  });
}
