import path from 'node:path';
import { prepare } from '../common/serve.mjs';
import { startPlatform } from './platform.mjs';

await prepare();
const folder = path.join(import.meta.dirname, 'node_modules/.workerd');
const { origin, adminKey, administer } = await startPlatform({ folder, port: 8790 });
console.log('\nOpen these links, together or one after the other:\n');
for (const user of ['ann', 'bob']) console.log(`  ${await administer('PUT', user)}`);
console.log('\nTo remove Bob:\n');
console.log(`  curl -X DELETE -H 'authorization: Bearer ${adminKey}' ${origin}/users/bob\n`);
