import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { command } from '../../test-support/programs/command.mjs';
import { root } from '../../test-support/programs/workspace.mjs';
import { visibleRuleIds } from './rule-ids.ts';

const LIMIT_MS = 300_000;

mkdirSync(path.join(root, 'docs/.cache'), { recursive: true });
const scratch = mkdtempSync(path.join(root, 'docs/.cache/reference-'));
afterAll(() => rmSync(scratch, { recursive: true }));

describe('the API reference', () => {
  /** Each page's Markdown, by its path in the reference. */
  const pages = new Map<string, string>();

  beforeAll(async () => {
    const out = path.join(scratch, 'api');
    const { code, output } = await generate({ out });
    expect(code, output).toBe(0);

    for (const file of readdirSync(out, { recursive: true, encoding: 'utf8' })) {
      if (!file.endsWith('.md')) continue;
      pages.set(file.replaceAll('\\', '/'), readFileSync(path.join(out, file), 'utf8'));
    }
  }, LIMIT_MS);

  test('has only pages that a public declaration leads to', () => {
    // An index lists everything in its folder, so its links would prove nothing.
    const declarations = [...pages.keys()].filter((page) => !page.endsWith('index.md'));
    const reached = new Set(declarations.filter((page) => !page.includes('/unexported/')));
    expect(reached).toContain('core/functions/join.md');

    // Iteration also visits the pages that are added here.
    for (const page of reached) {
      const names = namesUsedBy(pages.get(page) ?? '');
      for (const other of declarations) {
        if (names.has(path.basename(other, '.md'))) reached.add(other);
      }
    }

    expect(declarations.filter((page) => !reached.has(page))).toEqual([]);
  });

  test('shows no rule ids', () => {
    expect([...pages].flatMap(([page, markdown]) => visibleRuleIds(page, markdown))).toEqual([]);
  });

  test.each([
    ['a parameter', 'PostgresClient'],
    ['a property', 'SimNet'],
    ['a base type', 'BackplaneOptions'],
    ['a method of another unexported type', 'StoreFailure'],
  ])('documents an unexported type that appears as %s', (_, name) => {
    expect([...pages.keys()]).toContainEqual(expect.stringMatching(`/unexported/\\w.*/${name}.md`));
  });
});

test.each([
  ['a comment that cannot be inherited', '{@inheritDoc missing}', 'Failed to find "missing"'],
  ['a link to nothing', 'See {@link missing}.', 'Failed to resolve link to "missing"'],
])(
  'the warning about %s fails the build',
  async (_, comment, warning) => {
    const folder = mkdtempSync(path.join(scratch, 'warning-'));
    const entry = path.join(folder, 'index.ts');
    const tsconfig = path.join(folder, 'tsconfig.json');
    writeFileSync(entry, `/** ${comment} */\nexport function example(): void {}`);
    writeFileSync(tsconfig, JSON.stringify({ compilerOptions: { lib: ['es5'], types: [] } }));

    const out = path.join(folder, 'api');
    const { code, output } = await generate({ entryPoints: [entry], tsconfig, out });

    expect(output).toContain(warning);
    expect(code).toBe(1);
  },
  LIMIT_MS,
);

/** Runs in a process of its own, because the missing-exports plugin can be loaded only once. */
function generate(options: object) {
  const script = `import { generateReference } from './docs/tools/reference.mjs';
    await generateReference(${JSON.stringify(options)});`;
  return command(process.execPath, ['--input-type=module', '--eval', script], {
    cwd: root,
    quiet: true,
    limitMs: LIMIT_MS,
  });
}

/**
 * Returns the names that a page links to or has in its signatures, which cannot contain links.
 * Subtypes are left out, because the user of a type need never meet them.
 */
function namesUsedBy(markdown: string): Set<string> {
  const text = markdown.replace(/^## (Extended|Implemented) by\n\n(- .*\n)+/gm, '');
  const uses = text.match(/^```ts\n.*?^```|\w+(?=\.md)/gms) ?? [];
  return new Set(uses.join(' ').match(/\w+/g));
}
