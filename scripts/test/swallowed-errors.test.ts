import ts from 'typescript-6';
import { expect, test } from 'vitest';
import { files, isCode, isProduct, parse, place, read, visit } from '../../test-support/source.ts';

const SHIPPED = /^(packages\/[^/]+\/src|demo|examples)\//;

test('no error is swallowed without a comment that says why', () => {
  const shipped = files.filter((file) => isProduct(file) && SHIPPED.test(file));
  expect(shipped).not.toEqual([]);
  expect(shipped.flatMap((file) => unexplained(parse(file))).map(place)).toEqual([]);
});

test('no error handler is empty, even in tests and tools', () => {
  const withHandlers = files.filter((file) => isCode(file) && /catch|\.then/.test(read(file)));
  const bodies = withHandlers.flatMap((file) => handlers(parse(file)));
  const empty = bodies.filter(({ body }) => ts.isBlock(body) && body.statements.length === 0);
  expect(empty.map(({ site }) => place(site))).toEqual([]);
});

test.for([
  ['work.catch(() => undefined);', 1],
  ['work.catch((error) => error);', 1],
  ['work.catch((): Result => ({}));', 1],
  ['work.catch(function () { return null; });', 1],
  ['work.then(use, () => void 0);', 1],
  ['const ignore = () => false;\nwork.catch(ignore);', 1],
  ['function ignore() {}\nwork.catch(ignore);', 1],
  ['try { work(); } catch { return null; }', 1],
  ['// About f.\nfunction f() { work.catch(() => 0); }', 1],
  ['// Why.\nconst result = await work.catch(() => null);', 0],
  ['// Why.\nif (work) work.catch(() => null);', 0],
  ['try { work(); } catch {\n// Why.\nreturn null; }', 0],
  ['work.catch((error) => report(error));', 0],
  ['work.catch((error) => { failure = error; });', 0],
  ['try { work(); } catch (error) { throw error; }', 0],
  ['try { work(); } catch (cause) { return { cause }; }', 0],
] as const)('the check finds in %j: %i', ([code, count]) => {
  const source = ts.createSourceFile('sample.ts', code, ts.ScriptTarget.Latest, true);
  expect(unexplained(source)).toHaveLength(count);
});

interface Handler {
  /** The `catch` clause, or the call to `catch()` or `then()`. */
  readonly site: ts.Node;
  readonly body: ts.Node;
}

/**
 * Returns the handlers that do nothing, and have a comment neither inside nor on their statement.
 */
function unexplained(source: ts.SourceFile): ts.Node[] {
  const isExplained = ({ site, body }: Handler): boolean => {
    const isOwner = (node: ts.Node) => 'statements' in node.parent || ts.isPropertyAssignment(node);
    const owner = ts.isCatchClause(site) ? undefined : ts.findAncestor(site, isOwner);
    const above = owner && ts.getLeadingCommentRanges(source.text, owner.pos);
    return Boolean(above) || /^\s*\/\//m.test(body.getText());
  };
  return handlers(source)
    .filter((handler) => !hasEffect(handler.body) && !isExplained(handler))
    .map(({ site }) => site);
}

/** Finds inline error handlers, and those that name a function of the same file. */
function handlers(source: ts.SourceFile): Handler[] {
  const found: Handler[] = [];
  const named = new Map<string, ts.Node | undefined>();
  const passed: [site: ts.Node, callback: ts.Node][] = [];
  visit(source, (node) => {
    if (ts.isCatchClause(node)) found.push({ site: node, body: node.block });
    if (ts.isFunctionDeclaration(node) && node.name) named.set(node.name.text, node);
    if (ts.isVariableDeclaration(node)) named.set(node.name.getText(), node.initializer);
    if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) return;
    const callback = node.arguments[['catch', 'then'].indexOf(node.expression.name.text)];
    if (callback) passed.push([node, callback]);
  });
  for (const [site, callback] of passed) {
    const target = ts.isIdentifier(callback) ? named.get(callback.text) : callback;
    const body = ts.isFunctionLike(target) && (target as ts.FunctionLikeDeclaration).body;
    if (body) found.push({ site, body });
  }
  return found;
}

/**
 * Whether the code calls, throws, assigns, or builds a value such as `{ error }` for its caller.
 */
function hasEffect(node: ts.Node): boolean {
  if (ts.isCallOrNewExpression(node) || ts.isThrowStatement(node)) return true;
  if (ts.isShorthandPropertyAssignment(node) || ts.isTemplateSpan(node)) return true;
  if (ts.isBinaryExpression(node)) {
    const { kind } = node.operatorToken;
    if (kind >= ts.SyntaxKind.FirstAssignment && kind <= ts.SyntaxKind.LastAssignment) return true;
  }
  return ts.forEachChild(node, hasEffect) ?? false;
}
