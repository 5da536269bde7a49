import { describe, expect, test } from 'vitest';
import { files, read } from '../../test-support/source.ts';
import { canCite, unknownRules } from './citation.ts';
import { citedRules, RULE_ID, titles } from './title.ts';

// Checks that the documentation and the tests refer to each other correctly.

const NOT_BUILT = '## Not built yet';

/** Ids of the rules and sub-rules in a part of the specification, one a line: `- **E1** …`. */
function definedRules(text: string): string[] {
  const definitions = text.matchAll(new RegExp(`^ *- \\*\\*(${RULE_ID})\\*\\*`, 'gm'));
  return [...definitions].map((match) => match[1] ?? '');
}

const parentOf = (id: string) => id.replace(/[a-z]+$/, '');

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

  test('has the rule that each sub-rule belongs to', () => {
    const { all } = specification();
    expect(all.filter((id) => !all.includes(parentOf(id)))).toEqual([]);
  });

  test('has a test for every implemented rule, though not for every sub-rule', () => {
    const tested = new Set(titles.flatMap(({ text }) => citedRules(text)));
    const rules = specification().built.filter((id) => id === parentOf(id));
    expect(rules.filter((id) => !tested.has(id))).toEqual([]);
  });

  test('has every rule and sub-rule that a test, a comment or a page cites', () => {
    const defined = new Set(specification().all);
    const unknown = files
      .filter(canCite)
      .flatMap((file) => unknownRules(file, read(file), defined).map((id) => `${file}: ${id}`));
    expect(unknown).toEqual([]);
  });

  test('is cited by the guarantees', () => {
    const file = 'docs/guide/guarantees.md';
    expect(unknownRules(file, read(file), new Set())).not.toEqual([]);
  });
});

describe('the search for citations', () => {
  const defined = new Set(['E4', 'E4a']);

  test.each([
    ['a title', 'a.test.ts', "test('Z99z: elects', () => {});"],
    ['a list in a title', 'a.test.ts', "test('E4, E4a, Z99z: elects', () => {});"],
    ['a title without a colon', 'a.test.ts', "test.each([1])('Z99z elects %d', () => {});"],
    ['a computed title', 'a.test.ts', `it(\`elects \${name} (Z99z)\`, () => {});`],
    ["a helper's title", 'a.test.ts', "story('Z99z: elects');"],
    ['a comment', 'a.ts', 'function elect() {\n  run();\n  // Waits (Z99z).\n}'],
    ['a doc comment', 'a.mjs', '/** Waits (E4a, Z99z). */\nexport const wait = 1;'],
    ['a scenario', 'scenarios/a.txt', '# E4: elects\nstart n1 # Z99z'],
    ["a guide's comment", 'a.md', 'One member leads<!-- E4, Z99z -->.'],
    ["a page's text", 'a.md', '`lead()` waits (Z99z), as does `sleep()`.'],
  ])('finds an unknown rule in %s', (_, file, text) => {
    expect(unknownRules(file, text, defined)).toEqual(['Z99z']);
  });

  test('finds an unknown sub-rule of a rule that exists', () => {
    expect(unknownRules('a.ts', '// E4, E4a and E4b', defined)).toEqual(['E4b']);
  });

  test.each([
    ['a.test.ts', "test('E4a: sells', () => buy('C3', /C4/, `C5 is sold`, C6)); // In V8"],
    ['a.md', "Write `D99`.\n\n```ts\nbuy('C3');\n```"],
  ])('skips the data in %s', (file, text) => {
    expect(unknownRules(file, text, defined)).toEqual([]);
  });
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
