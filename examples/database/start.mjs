import { serveForever } from '../common/serve.mjs';

await serveForever('database');
