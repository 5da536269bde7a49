import { serveForever } from '../serve.mjs';

await serveForever('pglite');
