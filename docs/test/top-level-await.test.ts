import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

const ROOT = new URL('../../', import.meta.url);
const inside = (folder: string) =>
  readdirSync(new URL(folder, ROOT)).map((name) => `${folder}/${name}`);

const PAGES = [
  'README.md',
  'docs/index.md',
  ...inside('docs/guide'),
  ...inside('packages').map((folder) => `${folder}/README.md`),
];

/** An unindented line with an `await` that is neither in a comment nor in an async function. */
const TOP_LEVEL_AWAIT = /^(?!\s)(?:(?!\/[/*]|\basync\b).)*\bawait\b/m;

test('no printed module both exports and has a top-level await, which can throw in WebKit', () => {
  expect(findBlocks((code) => /^export /m.test(code) && TOP_LEVEL_AWAIT.test(code))).toEqual([]);
});

test('no printed module blocks its importers by awaiting a job or a stream', () => {
  expect(findBlocks((code) => /^(await .*\blead\(|for await )/m.test(code))).toEqual([]);
});

function findBlocks(isMatch: (code: string) => boolean): string[] {
  return PAGES.flatMap((page) => {
    const text = readFileSync(new URL(page, ROOT), 'utf8');
    const blocks = text.match(/^```[jt]sx?\b.*?^```/gms) ?? [];
    return blocks.filter(isMatch).map((code) => `${page}:\n${code}`);
  });
}
