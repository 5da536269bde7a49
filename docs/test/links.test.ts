import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { command } from '../../test-support/programs/command.mjs';
import { root } from '../../test-support/programs/workspace.mjs';

const FILES = {
  '.vitepress/config.ts': `import site from '../../../.vitepress/config.ts';
    export default { ...site, head: [], themeConfig: { nav: [{ text: 'Nav', link: '/no-nav' }] } };`,
  'other.md': '# Other\n\n## 1. `node.leave()`',
  'index.md': `# Home\n\n[valid](other.md#1-nodeleave) [valid](#home) [absent](demo/index.html) [page](no-page.md)
    [anchor](other.md#no-anchor) [local](#no-local) <a href="/other.html">no base</a>`,
};

test("broken links and anchors fail a build with the site's configuration", async () => {
  mkdirSync(path.join(root, 'docs/.cache'), { recursive: true });
  const cwd = mkdtempSync(path.join(root, 'docs/.cache/links-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  mkdirSync(path.join(cwd, '.vitepress'));
  for (const [name, text] of Object.entries(FILES)) writeFileSync(path.join(cwd, name), text);
  const vitepress = path.join(root, 'docs/node_modules/vitepress/bin/vitepress.js');
  const { code, output } = await command(process.execPath, [vitepress, 'build'], {
    cwd,
    env: { DOCS_BASE: '/base' },
    quiet: true,
    limitMs: 120_000,
  });
  expect([...new Set(output.match(/\S+(?= \(linked from)/g))].sort(), output).toEqual([
    '/base/index.html#no-local',
    '/base/no-nav.html',
    '/base/no-page.html',
    '/base/other.html#no-anchor',
    '/other.html',
  ]);
  expect(code).toBe(1);
}, 120_000);
