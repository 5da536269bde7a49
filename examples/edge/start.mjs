import { mkdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { importServer, serveForever } from '../serve.mjs';
import { startPlatform } from './platform.mjs';

await serveForever('edge', await importServer('edge'));
// The same folder on every run, because a voter that loses its storage loses its vote.
const folder = fileURLToPath(new URL('node_modules/.workerd', import.meta.url));
mkdirSync(folder, { recursive: true });
await startPlatform({ folder, port: 8790 });
