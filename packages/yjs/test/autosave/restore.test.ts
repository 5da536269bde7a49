import { transform } from 'esbuild';
import { expect, test } from 'vitest';
import * as Y from 'yjs';
import { readSnippet } from '../../../../test-support/snippet.mjs';
import { Office } from './office.ts';

const source = readSnippet('docs/guide/yjs-editor.md', '// restore.ts');
const { code } = await transform(source.replace(/^import .*|^export /gm, ''), { loader: 'ts' });
const restore = new Function('Y', `${code}; return restore;`)(Y);

test("the guide's restore() brings a version back, which its file alone does not", async () => {
  const office = await Office.start();
  const [ada, bob] = await office.openAll('n1', 'n2');
  ada.type('milk');
  await office.untilStored('milk');
  const version = office.documents.get('notes') as Uint8Array;
  bob.type(', spam');
  await office.untilStored('milk, spam');

  office.documents.set('notes', version);
  await office.sim.run(30_000);
  expect(office.stored()).toBe('milk, spam');

  bob.act(() => restore(bob.doc, version));
  await office.sim.run(30_000);
  expect([office.stored(), `${ada.text}`, `${bob.text}`]).toEqual(Array(3).fill('milk'));
});
