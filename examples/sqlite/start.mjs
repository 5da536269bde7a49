import { serveForever } from '../common/serve.mjs';

await serveForever('sqlite');
