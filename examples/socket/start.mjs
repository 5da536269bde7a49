import { importServer, serveForever } from '../common/serve.mjs';

const { createBackend } = await importServer('socket');
await serveForever('socket', createBackend());
