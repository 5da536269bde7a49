import { importServer, serveForever } from '../common/serve.mjs';

await serveForever('host-answers', await importServer('host-answers'));
