import { importServer, serveForever } from '../serve.mjs';

const { createBackend } = await importServer('socket');
await serveForever('socket', createBackend());
