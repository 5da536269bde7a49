import { importServer, serveForever } from '../common/serve.mjs';

const { createBackend } = await importServer('websocket');
await serveForever('websocket', createBackend());
