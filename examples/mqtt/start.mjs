import { importServer, serveForever } from '../serve.mjs';

const { createBackend } = await importServer('mqtt');
await serveForever('mqtt', createBackend());
