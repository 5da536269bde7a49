import ts from 'typescript-6';
import { files, isCode, parse, read, visit } from '../../test-support/source.ts';

/** A test's title, or the static prefix of a computed title. */
export interface Title {
  readonly text: string;
  readonly file: string;
}

/** The pattern of a rule's id, such as E4, or a sub-rule's, such as E4a. */
export const RULE_ID = '[A-Z]\\d+[a-z]*';

const LEADING_IDS = new RegExp(`^(${RULE_ID}(?:\\s*,\\s*${RULE_ID})*):`);

/** Matches files that define tests, including the published contract suites. */
const HOLDS_TESTS =
  /^packages\/[^/]+\/(test|src\/testing)\/|^demo\/(e2e|test)\/|^examples\/[^/]+\/test\/|^scripts\/(test|pack)\//;

/** Mutants and controls do not test the product, so they cannot be a rule's only test. */
const EXTRA = /\.(meta|[\w-]*controls)\.test\.ts$/;

export const titles: readonly Title[] = files.flatMap((file) => {
  if (/\/scenarios\/.*\.txt$/.test(file)) return scenarioTitle(file);
  if (EXTRA.test(file)) return [];
  return HOLDS_TESTS.test(file) && isCode(file) ? codeTitles(file) : [];
});

/** Ids at the start of a title: `E3, E4a: …` gives E3 and E4a. */
export function citedRules(title: string): string[] {
  return LEADING_IDS.exec(title)?.[1]?.split(/\s*,\s*/) ?? [];
}

/** A scenario's first line is its title. */
function scenarioTitle(file: string): Title[] {
  const text = (read(file).split('\n')[0] ?? '').replace(/^#\s*/, '');
  return [{ text, file }];
}

function codeTitles(file: string): Title[] {
  const found: Title[] = [];
  visit(parse(file), (node) => {
    if (!ts.isCallExpression(node) || !isTestFunction(node.expression)) return;
    const text = fixedText(node.arguments[0]);
    if (text) found.push({ text, file });
  });
  return found;
}

/** `test`, `it`, `describe`, also as `test.each(…)` or `suite.test`; not `test.step`. */
export function isTestFunction(callee: ts.Node): boolean {
  if (ts.isIdentifier(callee)) return /^(test|it|describe)$/.test(callee.text);
  if (ts.isCallExpression(callee)) return isTestFunction(callee.expression);
  if (!ts.isPropertyAccessExpression(callee)) return false;
  if (/^(test|it|describe)$/.test(callee.name.text)) return true;
  return /^(each|for|prop|concurrent|sequential|serial|runIf)$/.test(callee.name.text)
    ? isTestFunction(callee.expression)
    : false;
}

function fixedText(node: ts.Node | undefined): string | undefined {
  if (!node) return undefined;
  if (ts.isStringLiteralLike(node)) return node.text;
  return ts.isTemplateExpression(node) ? node.head.text : undefined;
}
