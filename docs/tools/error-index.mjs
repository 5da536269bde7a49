// Builds the error index from the exported types whose names end in `Code`. A code is documented by
// a "- `code`: cause. Remedy." item in its type's doc comment, or by a comment on the union member.
import ts from 'typescript';

/** Where an application encounters the codes of each type. */
const LABELS = new Map([
  ['DoyenErrorCode', '`DoyenError`'],
  ['TermEndReason', 'End of a term'],
  ['FailureCode', 'Node failure'],
  ['FaultCode', 'Node fault'],
  ['ProviderFaultCode', 'Yjs fault'],
  ['ServerErrorCode', 'Server error'],
]);

const INTRODUCTION = `# Error and fault codes

<!-- Generated from doc comments by \`npm run docs:update\`. -->

Every \`code\` that Doyen reports, in alphabetical order. To start from a symptom instead, see
[Troubleshooting](../guide/troubleshooting.md).

| Kind | Where you see it |
|---|---|
| \`DoyenError\` | A thrown error or a rejected promise |
| End of a term | The \`DoyenError\` in \`term.signal.reason\` |
| Node failure | The error of a node whose \`state\` is \`failed\` |
| Node fault | A node's \`fault\` event. The node keeps running. |
| Yjs fault | The \`fault\` event of an \`@doyen/yjs\` provider |
| Server error | The \`onError\` of a room's server, which also gets the faults of that server's nodes |
`;

/**
 * Returns the index as Markdown. Throws if a code lacks a cause or a remedy, or if a symptom lists
 * a code that does not exist.
 *
 * @param {ts.Program} program
 * @param {string[]} entryFiles
 * @param {string} troubleshooting The guide, whose symptoms list their codes on a "Codes:" line.
 */
export function errorIndex(program, entryFiles, troubleshooting = '') {
  const checker = program.getTypeChecker();
  const types = new Set(
    entryFiles.flatMap((file) => {
      const source = program.getSourceFile(file);
      const symbol = source && checker.getSymbolAtLocation(source);
      if (!symbol) throw new Error(`Cannot index error codes: ${file} is not a module.`);
      return checker
        .getExportsOfModule(symbol)
        .filter(({ name }) => name.endsWith('Code'))
        .flatMap((exported) => aliasesOf(checker, exported));
    }),
  );
  // Iteration also visits the types that are added here.
  for (const type of types) for (const part of partsOf(checker, type)) types.add(part);
  const entries = [...types].flatMap((type) => entriesOf(checker, type));
  const incomplete = entries.filter(({ remedy }) => !remedy);
  if (incomplete.length > 0) {
    const list = incomplete.map(({ type, code }) => `${type} "${code}"`).join(', ');
    throw new Error(`Cannot index ${list}. Document the cause in one sentence, then the remedy.`);
  }
  const codes = [...new Set(entries.map(({ code }) => code))].sort();
  const symptoms = symptomsOf(troubleshooting);
  const unknown = symptoms.find(({ code }) => !codes.includes(code));
  if (unknown) throw new Error(`Troubleshooting lists "${unknown.code}", which is not a code.`);
  const sections = codes.map((code) => {
    const meanings = entries
      .filter((entry) => entry.code === code)
      .map(
        ({ type, cause, remedy }) =>
          `**${LABELS.get(type) ?? type}:** ${cause}\\\n**What to do:** ${remedy}\n`,
      );
    const links = symptoms
      .filter((symptom) => symptom.code === code)
      .map(({ link }) => `**Troubleshooting:** ${link}\n`);
    return [`## \`${code}\`\n`, ...meanings, ...links].join('\n');
  });
  return [INTRODUCTION, ...sections].join('\n');
}

/** @param {string} guide */
function symptomsOf(guide) {
  return [...guide.matchAll(/^### (.+)\s+Codes: (.+)/gm)].flatMap(([, title = '', list = '']) => {
    const anchor = title
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-');
    const link = `[${title}](../guide/troubleshooting.md#${anchor})`;
    return [...list.matchAll(/`([^`]+)`/g)].map(([, code]) => ({ code, link }));
  });
}

function aliasesOf(checker, symbol) {
  const target = symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
  return target.declarations.filter(ts.isTypeAliasDeclaration);
}

/** Returns the named types that a union includes. They document their own codes. */
function partsOf(checker, { type }) {
  return (type.types ?? [type])
    .filter(ts.isTypeReferenceNode)
    .flatMap(({ typeName }) => aliasesOf(checker, checker.getSymbolAtLocation(typeName)));
}

function codesOf(checker, alias) {
  const type = checker.getTypeAtLocation(alias.name);
  return (type.types ?? [type]).filter((part) => part.isStringLiteral()).map(({ value }) => value);
}

function entriesOf(checker, alias) {
  const source = alias
    .getFullText()
    .replaceAll('\r\n', '\n')
    .replace(/^ *\*(?!\/) */gm, '');
  const texts = new Map(
    [
      ...source.matchAll(/^- `(?<code>[^`]+)`: (?<text>.*?)(?=\n- |\n\n|\*\/)/gms),
      ...source.matchAll(/\/\*\*(?<text>(?:(?!\*\/).)*)\*\/\s*\| '(?<code>[^']+)'/gs),
    ].map(({ groups }) => [groups.code, groups.text.replace(/\s+/g, ' ').trim()]),
  );
  const inherited = partsOf(checker, alias).flatMap((part) => codesOf(checker, part));
  return codesOf(checker, alias)
    .filter((code) => texts.has(code) || !inherited.includes(code))
    .map((code) => {
      const text = (texts.get(code) ?? '').replace(/^./, (first) => first.toUpperCase());
      const [cause, ...remedy] = text.split(/(?<=\.) /);
      return { type: alias.name.text, code, cause, remedy: remedy.join(' ') };
    });
}
