import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { PATIENTLY } from '../../common/tabs.ts';
import { startPlatform } from '../platform.mjs';

it('one of three Durable Objects runs the job, and resumes after a deploy without a request', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'doyen-edge-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const isFirst of [true, false]) {
    const lines: string[] = [];
    const edge = await startPlatform({
      folder,
      print: (text) => lines.push(...(text.match(/\w+ checks the mail/g) ?? [])),
    });
    onTestFinished(edge.kill);
    if (isFirst) await fetch(`http://127.0.0.1:${edge.port}`);
    // An object that had not found the others would lead too after 3 s.
    await expect.poll(() => lines.length, PATIENTLY).toBeGreaterThanOrEqual(5);
    expect(new Set(lines).size).toBe(1);
    await edge.kill();
  }
});
