import { importServer, serveForever } from '../common/serve.mjs';

const { createBackend } = await importServer('mqtt');
await serveForever('mqtt', createBackend());
