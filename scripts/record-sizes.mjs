// `npm run size:update`: records the sizes that test/bundle-size.test.ts compares against.
import { writeFileSync } from 'node:fs';
import { APPS, bundleSize, RECORD_FILE } from '../test-support/bundle-size.mjs';

const sizes = {};
for (const [name, imports] of Object.entries(APPS)) sizes[name] = await bundleSize(imports);
writeFileSync(RECORD_FILE, `${JSON.stringify(sizes, null, 2)}\n`);
console.table(sizes);
