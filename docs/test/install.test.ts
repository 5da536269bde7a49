import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { loadPlainPages } from '../tools/plain-pages.mjs';

const guides = new URL('../guide/', import.meta.url);
const read = (file: string) => readFileSync(new URL(file, guides), 'utf8');

test('every guide that installs or runs a package says how to get it', async () => {
  const render = await loadPlainPages();
  const countWarnings = (text = '') => text.split('Not on npm yet').length - 1;
  const expected = countWarnings(read('installation.md'));
  const files = readdirSync(guides).filter((file) => /(npm install|npx) @doyen/.test(read(file)));
  expect(files).toContain('rooms.md');
  for (const file of files) {
    expect(read(file), file).toMatch(/\(installation\.md\)|^# Installation$/m);
    expect(countWarnings(render(`/docs/guide/${file}`)), file).toBe(expected);
  }
}, 60_000);
