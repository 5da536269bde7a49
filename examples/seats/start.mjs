import { importServer, serveForever } from '../serve.mjs';

await serveForever('seats', await importServer('seats'));
