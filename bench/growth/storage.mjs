// @ts-check
import { appendFile, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { storeFence } from '@doyen/core/fence';
import { fileStore } from '@doyen/core/store';
import { cpuMs, printRatios, sizesOf } from './ratios.mjs';

/** @param {import('./ratios.mjs').Options} options */
export async function run(options) {
  const folder = await mkdtemp(path.join(tmpdir(), 'doyen-growth-'));
  try {
    const title = '`fileStore()` and `storeFence()`, against flushed writes to a file';
    await printRatios(title, comparisons(folder, options), options);
  } finally {
    await rm(folder, { recursive: true });
  }
}

/**
 * @param {string} folder
 * @param {import('./ratios.mjs').Options} options
 * @returns {Generator<import('./ratios.mjs').Comparison>}
 */
function* comparisons(folder, options) {
  const newStore = () => fileStore(path.join(folder, crypto.randomUUID()));
  const file = path.join(folder, 'bare');
  const fence = storeFence({ store: newStore() });
  const token = { cluster: 'growth', epoch: 1, holder: 'a' };
  const sizes = sizesOf(10, options);
  const cases = [
    ...sizes.map((count) => ({ count, text: 'x'.repeat(100) })),
    { count: sizes[0], text: '"語"\n'.repeat(5000) },
  ];

  for (const { count, text } of cases) {
    const bytes = Buffer.from(text);
    const size = `${count} × ${bytes.length} bytes`;
    /** @param {(index: number) => Promise<unknown>} work */
    const repeat = (work) =>
      cpuMs(async () => {
        for (let index = 0; index < count; index += 1) await work(index);
      });
    const write = () => writeFile(file, bytes, { flush: true });
    const bare = () => repeat(write);

    const writeRecords = () => {
      const store = newStore();
      return repeat((index) => store.write('record', bytes, index === 0 ? null : bytes));
    };
    yield { name: `record, ${size}`, bare, doyen: writeRecords };
    yield { name: `fence, ${size}`, bare, doyen: () => repeat(() => fence.admit(token, write)) };
    yield {
      name: `journal, ${size}`,
      bare: () => repeat(() => appendFile(file, text, { flush: true })),
      doyen: () => {
        const journal = newStore().journal('log');
        return repeat(() => journal.append(text)).finally(() => journal.close());
      },
    };
  }
}
