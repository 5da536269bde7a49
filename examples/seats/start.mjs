import { importServer, serveForever } from '../common/serve.mjs';

await serveForever('seats', await importServer('seats'));
