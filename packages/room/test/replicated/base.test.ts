import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import * as base from '../../src/replicated/base.ts';

// The import rules keep the core's base/ folder pure, but cannot tell which names a file takes
// from an entry point.
test('the replication protocol gets only pure helpers from the core', () => {
  const core = new URL('../../../core/src/', import.meta.url);
  const inBase = readdirSync(new URL('base', core)).map((file) => `base/${file}`);
  const pure = [...inBase, 'platform/short-hash.ts'].flatMap((file) => {
    const source = readFileSync(new URL(file, core), 'utf8');
    return source.match(/(?<=^export (const|function|class) )\w+/gm) ?? [];
  });
  expect(Object.keys(base).filter((name) => !pure.includes(name))).toEqual([]);
});
