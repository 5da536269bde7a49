import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { playScenario } from '../../../../test-support/fault-schedules/scenario.ts';

// `npx vitest run integration/scenarios.test.ts -u` regenerates the traces. Do so only if you
// can explain every changed line.

const folder = new URL('../../scenarios/', import.meta.url);
const names = readdirSync(folder).filter((name) => name.endsWith('.txt'));

describe('scenarios', () => {
  it('exist', () => {
    expect(names.length).toBeGreaterThan(7);
  });

  for (const name of names) {
    const text = readFileSync(new URL(name, folder), 'utf8');
    it(text.split('\n')[0]?.replace(/^#\s*/, '') ?? name, async () => {
      await expect(await playScenario(text)).toMatchFileSnapshot(`../../scenarios/${name}`);
    });
  }
});
