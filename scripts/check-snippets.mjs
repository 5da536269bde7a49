// `node scripts/check-snippets.mjs [FILE...]` compiles the code blocks of Markdown files with
// --strict against the published declarations. By default it checks the site and the READMEs.
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import ts from 'typescript-6';
import { root, tool } from '../test-support/programs/workspace.mjs';
import { compile, extract, markdownFiles } from './snippets.mjs';

function check(file) {
  const problems = [];
  const report = (line, text) => problems.push(`${path.relative('.', file)}:${line}: ${text}`);
  const modules = extract(file);
  if (modules.size === 0) return problems;
  const program = compile(modules);
  for (const [name, { line, sample }] of modules) {
    // The build checks samples too, but its stricter options accept some code that these reject.
    const source = program.getSourceFile(sample ?? name);
    for (const { start = 0, messageText } of [
      ...program.getSyntacticDiagnostics(source),
      ...program.getSemanticDiagnostics(source),
    ]) {
      const offset = source.getLineAndCharacterOfPosition(start).line + 1;
      report(line + offset, ts.flattenDiagnosticMessageText(messageText, '\n'));
    }
  }
  return problems;
}

execFileSync(process.execPath, [tool('typescript', 'tsc'), '-b', 'tsconfig.types.json'], {
  cwd: root,
  stdio: 'inherit',
});
const files = process.argv.length > 2 ? process.argv.slice(2) : markdownFiles();
const problems = files.flatMap(check);
for (const problem of problems) console.error(problem);
console.log(`Files checked: ${files.length}. Problems: ${problems.length}.`);
process.exitCode = problems.length === 0 ? 0 : 1;
