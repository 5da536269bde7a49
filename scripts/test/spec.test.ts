import { describe, expect, test } from 'vitest';
import { files, read } from '../../test-support/source.ts';
import { citedRules, titles } from './title.ts';

// Checks that the documentation and the tests refer to each other correctly.

const NOT_BUILT = '## Not built yet';

/** Ids of the rules defined in a part of the specification, one a line: `- **E1** …`. */
function definedRules(text: string): string[] {
  return [...text.matchAll(/^- \*\*([A-Z]{1,2}\d+)\*\*/gm)].map((match) => match[1] ?? '');
}

/** Each package's file has its implemented rules. The index can define rules that are planned. */
function specification(): { built: string[]; all: string[] } {
  const built = files
    .filter((file) => file.startsWith('docs/internals/spec/'))
    .flatMap((file) => definedRules(read(file)));
  const [, planned = ''] = read('docs/internals/SPEC.md').split(NOT_BUILT);
  return { built, all: [...built, ...definedRules(planned)] };
}

describe('the specification', () => {
  test('defines each implemented rule once', () => {
    const { built } = specification();
    expect(built.filter((id, at) => built.indexOf(id) !== at)).toEqual([]);
    expect(built.length).toBeGreaterThan(0);
  });

  test('has a test for every implemented rule', () => {
    const tested = new Set(titles.flatMap(({ text }) => citedRules(text)));
    expect(specification().built.filter((id) => !tested.has(id))).toEqual([]);
  });

  test('has every rule that a test cites', () => {
    const defined = new Set(specification().all);
    const strangers = new Map<string, string>();
    for (const { text, file } of titles) {
      for (const id of citedRules(text)) if (!defined.has(id)) strangers.set(id, file);
    }
    expect(Object.fromEntries(strangers)).toEqual({});
  });
});

test('the guarantees cite only rules that the specification has', () => {
  const rules = files
    .filter((file) => file.startsWith('docs/internals/spec/'))
    .map(read)
    .join('\n');
  const comments = read('docs/guide/guarantees.md').match(/<!--.*?-->/g) ?? [];
  const cited = comments.join(' ').match(/\b[A-Z]\d+[a-z]?\b/g) ?? [];

  expect(cited).not.toEqual([]);
  expect(cited.filter((id) => !rules.includes(`- **${id}**`))).toEqual([]);
});

describe('SECURITY.md', () => {
  test('backs each security guarantee with tested rules', () => {
    const tested = new Set(titles.flatMap(({ text }) => citedRules(text)));
    const claims = rowsOf('SECURITY.md')
      .filter(([who]) => who?.startsWith('**'))
      .flatMap((row) => row.at(-1)?.split(';') ?? []);
    const rulesOf = (claim: string) => claim.match(/(?<=[(, ])[A-Z]\d+(?=[,)])/g) ?? [];
    const isProven = (claim: string) => {
      const rules = rulesOf(claim);
      return rules.length > 0 && rules.every((id) => tested.has(id));
    };
    expect(claims.length).toBeGreaterThan(0);
    expect(claims.filter((claim) => !isProven(claim))).toEqual([]);
  });
});

/** The cells of all tables in a document, row by row. */
function rowsOf(file: string): string[][] {
  const rows = read(file)
    .split('\n')
    .filter((line) => line.startsWith('|'));
  return rows.map((row) =>
    row
      .split(/(?<!\\)\|/)
      .slice(1, -1)
      .map((cell) => cell.trim()),
  );
}
