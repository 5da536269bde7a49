import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { APPS, bundleSize, RECORD_FILE } from '../bundle-size.mjs';

const recorded: Record<string, number> = JSON.parse(readFileSync(RECORD_FILE, 'utf8'));
const ADVICE = 'If the growth is intended, run `npm run size:update` and explain it in the commit';

test.each(Object.entries(APPS))(
  '%s is at most 15%% above its recorded size',
  async (name, imports) => {
    expect(await bundleSize(imports), ADVICE).toBeLessThanOrEqual((recorded[name] ?? 0) * 1.15);
  },
);
