import { importServer, serveForever } from '../common/serve.mjs';

const { createBackend } = await importServer('socket-io');
await serveForever('socket-io', createBackend());
