import ts from 'typescript-6';
import { describe, expect, test } from 'vitest';
import { ERROR_CODES } from '../../packages/signaling/src/protocol/protocol.ts';
import { parse, visit } from '../../test-support/source.ts';
import { NODE_FAULTS, PROVIDER_FAULTS, SIGNALING_ERRORS } from './fault-outcomes.ts';
import { titles } from './title.ts';

describe.each([
  ['FaultCode', 'core/src/base/fault.ts', [], NODE_FAULTS],
  ['ProviderFaultCode', 'yjs/src/provider/fault.ts', [], PROVIDER_FAULTS],
  ['ClientErrorCode', 'signaling/src/client/events.ts', ERROR_CODES, SIGNALING_ERRORS],
] as const)('%s', (type, source, inherited, outcomes) => {
  test('every code either recovers or fails visibly', () => {
    const codes = [...inherited, ...literalsOf(`packages/${source}`, type)];
    expect(Object.keys(outcomes).sort(), 'Add the code to fault-outcomes.ts').toEqual(codes.sort());
  });

  test('every outcome names a test that exists', () => {
    const unproven = Object.entries(outcomes).filter(
      ([, { file, title }]) =>
        !titles.some((known) => known.file === `packages/${file}` && known.text === title),
    );
    expect(unproven).toEqual([]);
  });
});

/** The string literals in a union type. Reading the source works without type checking. */
function literalsOf(file: string, type: string): string[] {
  const literals: string[] = [];
  visit(parse(file), (alias) => {
    if (!ts.isTypeAliasDeclaration(alias) || alias.name.text !== type) return;
    visit(alias.type, (node) => void (ts.isStringLiteral(node) && literals.push(node.text)));
  });
  return literals;
}
