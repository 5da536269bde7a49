import ts from 'typescript-6';
import { visit } from '../../test-support/source.ts';
import { citedRules, isTestFunction, RULE_ID } from './title.ts';

/**
 * The rules and sub-rules that a file cites, and that are not among `defined`.
 *
 * Code cites them in comments and test titles, a scenario in its comments, and Markdown anywhere
 * outside code. Elsewhere, such a word is data: a seat, a path or a user agent.
 */
export function unknownRules(file: string, text: string, defined: ReadonlySet<string>): string[] {
  const unknownIn = (part: string) =>
    (part.match(ANY_ID) ?? []).filter((id) => !defined.has(id) && !NOT_RULES.has(id));

  // Parsing every file would take seconds, and few have a word that needs a closer look.
  if (unknownIn(text).length === 0) return [];
  return [...new Set(unknownIn(proseOf(file, text)))];
}

/** Whether {@link unknownRules} can read a file. */
export function canCite(file: string): boolean {
  return /\.(tsx?|mjs|js|md)$|\/scenarios\/.*\.txt$/.test(file);
}

function proseOf(file: string, text: string): string {
  if (file.endsWith('.md')) return text.replace(/^ *```[\s\S]*?^ *```|`[^`\n]*`/gm, '');
  if (file.endsWith('.txt')) return (text.match(/#.*/g) ?? []).join('\n');
  return withoutData(ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true));
}

/** The syntax tree has no nodes for comments, so this removes everything else that has words. */
function withoutData(source: ts.SourceFile): string {
  const kept: string[] = [];
  let end = 0;
  visit(source, (node) => {
    const hasWords =
      ts.isMemberName(node) || ts.isLiteralExpression(node) || ts.isTemplateLiteralToken(node);
    if (!hasWords || isTitle(node)) return;
    kept.push(source.text.slice(end, node.getStart()));
    end = node.end;
  });
  return [...kept, source.text.slice(end)].join(' ');
}

/** A title can also reach its test through a table or a helper, and then only its form tells. */
function isTitle(node: ts.Node & { readonly text: string }): boolean {
  const call = ts.findAncestor(node, ts.isCallExpression);
  const title = call && isTestFunction(call.expression) ? call.arguments[0] : undefined;
  const isInTemplate =
    title && ts.isTemplateExpression(title) && title.pos <= node.pos && node.end <= title.end;
  return node === title || isInTemplate || citedRules(node.text).length > 0;
}

const ANY_ID = new RegExp(`\\b${RULE_ID}\\b`, 'g');

/** Names that have the form of an id. */
const NOT_RULES = new Set(['V8']);
