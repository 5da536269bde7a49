// @vitest-environment jsdom
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { configure } from '@testing-library/react';
import { expect, test } from 'vitest';
import './likes-test.tsx';
import './price-test.tsx';

configure({ asyncUtilTimeout: 10_000 });

const read = (path: string) => readFileSync(join(import.meta.dirname, path), 'utf8');

test('the README shows price.tsx verbatim', () => {
  expect(read('../../README.md')).toContain(read('price.tsx'));
});
