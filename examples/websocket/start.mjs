import { importServer, serveForever } from '../serve.mjs';

const { createBackend } = await importServer('websocket');
await serveForever('websocket', createBackend());
