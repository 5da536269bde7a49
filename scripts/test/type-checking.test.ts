import path from 'node:path';
import ts from 'typescript-6';
import { expect, test } from 'vitest';
import { files, read, root } from '../../test-support/source.ts';

/** The projects of `npm run typecheck` that can include files outside the packages' sources. */
const PROJECTS = [
  'tsconfig.source.json',
  'demo/tsconfig.json',
  'docs/tsconfig.json',
  'scripts/tsconfig.json',
  'examples/tsconfig.js.json',
  'examples/tsconfig.workers.json',
];
const NEEDS_CHECKING =
  /\b(expectTypeOf|assertType)[(<]|^\s*(\/\/|\{?\/\*+) *@ts-(expect-error|check)\b/m;
const ADVICE = 'Nothing type-checks these files. Add them to tsconfig.source.json';

const checked = new Set(PROJECTS.flatMap(filesOf));
const code = files.filter((file) => /\.[cm]?[jt]sx?$/.test(file));
const isUnchecked = (file: string) => !checked.has(file) && !/^packages\/\w+\/src\//.test(file);

test('every file that asserts a type, or asks to be checked, is type-checked', () => {
  const asserting = code.filter((file) => NEEDS_CHECKING.test(read(file)));
  expect(asserting).toContain('packages/core/test/node/types.test.ts');
  expect(asserting.filter(isUnchecked), ADVICE).toEqual([]);
});

test('every TypeScript file that a guide prints is type-checked', () => {
  const printed = files.filter((file) => file.endsWith('.md')).flatMap(samplesOf);
  expect(printed).toContain('packages/react/test/readme/price.tsx');
  expect(printed.filter((file) => /\.tsx?$/.test(file)).filter(isUnchecked), ADVICE).toEqual([]);
});

function filesOf(project: string): string[] {
  const file = path.join(root, project);
  const { config } = ts.readConfigFile(file, ts.sys.readFile);
  const { fileNames } = ts.parseJsonConfigFileContent(config, ts.sys, path.dirname(file));
  return fileNames.map((name) => path.relative(root, name).replaceAll(path.sep, '/'));
}

/** Returns the files that a page embeds or links to with automd. */
function samplesOf(page: string): string[] {
  return [...read(page).matchAll(/^<!-- automd:.+/gm)].flatMap(([comment]) => {
    const [, folder = ''] = /\bdir=(\S+)/.exec(comment) ?? [];
    const lists = [...comment.matchAll(/\b(?:src|files|links|server)=(\S+)/g)];
    const names = lists.flatMap(([, list = '']) => list.split(','));
    return names.map((name) => path.posix.join(page, '..', folder, name));
  });
}
