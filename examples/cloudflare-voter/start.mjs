import { randomBytes } from 'node:crypto';
import { fileURLToPath } from 'node:url';
import { importServer, serve } from '../common/serve.mjs';
import { startPlatform } from './platform.mjs';

const { local } = await serve('cloudflare-voter', await importServer('cloudflare-voter'));
const secret = randomBytes(32).toString('base64url');
// The same folder on every run, because a voter that loses its storage loses its vote.
const folder = fileURLToPath(new URL('node_modules/.workerd', import.meta.url));
await startPlatform({ folder, secret, port: 8790 });
console.log('Open each of these pages once:');
for (const id of ['ada', 'bob']) console.log(`  ${local[0]}?id=${id}#room=${secret}`);
